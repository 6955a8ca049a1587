/** `understudy setup` and `teardown` on hosts with Valkey's names, reached through ssh_config. Needs root. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { guide, yamlOf } from './page-blocks.ts';
import { cacheCompiledCode, prepareController, shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';

const lab = temporaryLab('setup');
const controller = 'ct102';
const nodes = ['ct100', 'ct101'];
const file = '/var/lib/understudy-controller/quantshift.yaml';
const on = (node: string, script: string, input = '') => shell(lab, node, script, input);

async function exits(expected: number, command: string): Promise<string> {
  const { code, stdout, stderr } = await lab.ssh(controller, command);
  assert.equal(code, expected, stdout + stderr);
  return stdout + stderr;
}

/** On a terminal, with this answer to every question. */
const answering = (answer: string, command: string): string =>
  `while sleep 0.5; do echo ${answer} || exit; done | script -qec '${command}' /dev/null`;

const sshConfig = `Host alpha
  HostName ct100
  Port 2222
Host beta
  HostName 10.92.3.28
  User admin
Host far
  HostName ct101
  ProxyJump alpha
Host *
  IdentityFile ~/.ssh/work
`;

const unusualHost = `systemctl disable --now redis-server
  mv /usr/bin/redis-server /usr/bin/valkey-server
  mv /usr/bin/redis-cli /usr/bin/valkey-cli
  sed 's,/usr/bin/redis-server,/usr/bin/valkey-server,; /^Alias/d' /lib/systemd/system/redis-server.service >/etc/systemd/system/valkey-server.service
  rm /lib/systemd/system/redis-server.service /etc/init.d/redis-server
  echo 'tcp-keepalive 77' >>/etc/redis/redis.conf
  systemctl enable --now valkey-server
  systemctl enable quantshift-equity quantshift-crypto
  useradd -m -p '*' admin
  install -D -o admin /root/.ssh/authorized_keys /home/admin/.ssh/authorized_keys
  echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
  printf 'Port 22\\nPort 2222\\n' >/etc/ssh/sshd_config.d/ports.conf
  systemctl restart ssh`;

const valkey = (node: string, command: string) =>
  on(node, `REDISCLI_AUTH=$(cat /etc/quantshift/redis-password) valkey-cli ${command}`);
const processes = () =>
  on('ct100', 'systemctl show -P MainPID valkey-server quantshift-equity quantshift-crypto');
const files = (node: string) => on(node, "find /etc /usr/local ! -type d ! -name '*-' | sort");
const allFiles = () => Promise.all([controller, ...nodes].map(files));
let original = { processes: '', files: [''] };

before(async () => {
  await lab.up({ nodes: 3 });
  await Promise.all(nodes.map((node) => on(node, unusualHost)));
  await on('ct100', 'systemctl start quantshift-equity quantshift-crypto');
  await prepareController(lab, controller);
  await cacheCompiledCode(lab, controller);
  await on(
    controller,
    'mv .ssh/id_ed25519 .ssh/work; cat >.ssh/config; ln -s /opt/understudy/deploy/understudy /usr/local/bin',
    sshConfig,
  );
  await until(
    'the bots write',
    async () => (await valkey('ct100', 'CLIENT LIST')).match(/cmd=set /g)?.length === 2,
    { everyMs: 200 },
  );
  original = { processes: await processes(), files: await allFiles() };
});
after(() => lab.clean());

test('a dry run lists the changes and the fingerprints', async () => {
  const listed = await exits(0, 'understudy setup alpha beta --dry-run --verbose');
  assert.match(
    listed,
    /ssh: \{host: 10\.92\.3\.27, port: 2222, user: understudy\}.*unit: valkey-server\.service/s,
  );
  for (const node of nodes)
    assert.ok(
      listed.includes(await on(node, "ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub | cut -d' ' -f2")),
    );
  assert.deepEqual(await allFiles(), original.files);
});

test('a new group gets the fast timings on a LAN, and keeps the defaults on a distant link', async (context) => {
  const dryRun = () => exits(0, 'understudy setup alpha beta --dry-run --verbose');
  assert.match(await dryRun(), /gets the fast timings for a LAN.*leaseSeconds: 5/s);
  context.after(() => lab.bringTogether());
  await lab.putApart(nodes, 60);
  const distant = await dryRun();
  assert.match(distant, /The longest round trip is \d+ ms .*keeps the default timings/);
  assert.doesNotMatch(distant, /leaseSeconds/);
  assert.match(distant, /lease: Always/);
});

test('a proxy, a changed host key, an obstacle or a missing confirmation changes nothing', async () => {
  assert.match(await exits(2, 'understudy setup alpha far --yes'), /far through ProxyJump/);
  await on(controller, 'echo "10.92.3.28 $(ssh-keygen -yf .ssh/work)" >.ssh/known_hosts');
  assert.match(
    await exits(2, 'understudy setup alpha beta --yes'),
    /key differs .* old key of 10\.92\.3\.28/,
  );
  await on(controller, 'rm .ssh/known_hosts');
  await on('ct101', 'systemd-run --unit valkey-sentinel sleep infinity');
  assert.match(await exits(3, 'understudy setup alpha beta --yes'), /valkey-sentinel\.service runs on beta/);
  await on('ct101', 'systemctl stop valkey-sentinel');
  assert.match(await exits(2, 'understudy setup alpha beta'), /add --yes/);
  assert.match(
    await exits(3, answering('no', 'understudy setup alpha beta')),
    /SHA256:.*yes to trust these host keys.*not confirmed/s,
  );
  assert.deepEqual(await allFiles(), original.files);
});

test('Sentinels beside Redis are no second Redis, no program and no client of a paused group', async (context) => {
  const password = await on('ct100', 'cat /etc/quantshift/redis-password');
  const config = `sentinel monitor shop 10.92.3.27 6379 2\nsentinel auth-pass shop ${password.trim()}\n`;
  const start = (server: string) =>
    `cat >/run/watcher.conf; systemd-run --unit watcher ${server} /run/watcher.conf --sentinel`;
  for (const node of [...nodes, controller]) {
    await on(node, start(node === controller ? 'redis-server' : 'valkey-server'), config);
    context.after(() => on(node, 'systemctl stop watcher'));
  }
  await until(
    'the Sentinels are connected',
    async () => (await valkey('ct100', 'CLIENT LIST')).match(/name=sentinel-/g)?.length === 6,
    { everyMs: 200 },
  );
  const listed = await exits(0, 'understudy setup alpha beta --paused --dry-run --verbose');
  assert.match(listed, /watcher\.service runs on beta\.\s+Leave\s+it\s+running/);
  assert.doesNotMatch(listed, /If\s+it\s+moves|name: watcher|other\s+machines\s+use/);
  assert.match(
    await exits(3, 'understudy setup alpha beta --dry-run'),
    /watcher\.service runs on beta\.\s+If\s+it\s+moves/,
  );
  assert.match(
    await exits(
      3,
      'echo wrong >/run/wrong; understudy setup alpha beta --paused --dry-run --password-from /run/wrong --yes',
    ),
    /understudy setup --paused --dry-run --password-from \S+ root@alpha admin@beta --password-from/,
  );
});

test('a setup that failed halfway continues, and restarts nothing', async () => {
  await on('ct101', 'mv /usr/sbin/visudo /root');
  assert.match(
    await exits(1, 'umask 077; understudy setup alpha beta --yes'),
    /failed on beta.*visudo is missing/s,
  );
  await on('ct101', 'mv /root/visudo /usr/sbin');
  assert.match(
    await exits(0, answering('yes', 'understudy setup alpha beta')),
    /yes to make these changes.*is protected, and alpha is primary/s,
  );
  for (const node of nodes) {
    assert.equal(await on(node, 'systemctl show -P Restart valkey-server'), 'no');
    assert.equal(await on(node, 'systemctl show -P UnitFileState quantshift-equity'), 'disabled');
  }
  assert.equal(await processes(), original.processes);
});

test("a repeated setup changes nothing, and respects the operator's pause", async () => {
  await exits(0, 'understudy pause');
  const state = () =>
    on(controller, `systemctl show -P MainPID understudy; cat ${file} /etc/understudy/* | sha256sum`);
  const before = await state();
  assert.partialDeepStrictEqual(JSON.parse(await on(controller, 'understudy setup --yes --json')), {
    ok: true,
    outcome: 'paused',
  });
  assert.equal(await state(), before);
  await exits(0, 'understudy resume');
  await until(
    'the resync guard is on',
    async () => (await valkey('ct101', 'CONFIG GET masteruser')).includes('understudy'),
    { everyMs: 200 },
  );
});

test('a changed host key is replaced only after a question of its own', async () => {
  await on(
    'ct101',
    `ssh-keygen -qt ed25519 -N '' -f /root/new-key
    echo 'HostKey /root/new-key' >>/etc/ssh/sshd_config.d/ports.conf
    systemctl restart ssh`,
  );
  assert.match(
    await exits(3, answering('no', 'understudy setup')),
    /yes to replace the host key.*not confirmed/s,
  );
  assert.match(
    await exits(0, answering('yes', 'understudy setup --dry-run')),
    /delete the old key of 10\.92\.3\.28/,
  );
  await on('ct101', 'sed -i /HostKey/d /etc/ssh/sshd_config.d/ports.conf; systemctl restart ssh');
});

test('a teardown that failed halfway continues, and restores the machines', async () => {
  await on('ct101', 'mv /usr/bin/flock /root');
  await exits(1, 'understudy teardown --yes');
  await on('ct101', 'mv /root/flock /usr/bin');
  assert.match(await exits(3, 'understudy setup --yes'), /Finish it first/);
  await exits(0, 'understudy teardown --yes');
  const [own, primary, standby] = original.files;
  assert.deepEqual(await allFiles(), [own, primary, standby?.replaceAll(/.*wants\/quantshift.*\n/g, '')]);
  for (const node of nodes) {
    assert.equal(await valkey(node, 'ACL USERS'), 'default');
    assert.equal(await valkey(node, 'CONFIG GET tcp-keepalive'), 'tcp-keepalive\n77');
  }
  await until(
    'it replicates',
    async () => (await valkey('ct101', 'INFO')).includes('master_link_status:up'),
    { everyMs: 200 },
  );
  assert.equal(await processes(), original.processes);
  assert.match(await exits(0, 'understudy teardown --yes'), /nothing to undo/);
});

test("setup installs the guide's hand-written group, but does not stop a program unasked", async () => {
  const group = yamlOf(guide('two-hosts'), 'apiVersion').replace(
    /^ {2}redis:\n/m,
    '$&    unit: valkey-server.service\n',
  );
  await on(controller, `cat >${file}`, group);
  assert.match(await exits(2, 'understudy setup --yes'), /ct100 has no quantshift-kraken\.service/);
  await on(controller, `sed -i /kraken/d ${file}`);
  await on('ct101', 'systemctl start quantshift-crypto');
  assert.match(await exits(3, 'understudy setup --yes'), /stays paused/);
  await on('ct101', 'systemctl is-active quantshift-crypto; systemctl stop quantshift-crypto');
  assert.match(await exits(0, 'understudy setup --yes'), /is protected, and ct100 is primary/);
  assert.equal(await processes(), original.processes);
});
