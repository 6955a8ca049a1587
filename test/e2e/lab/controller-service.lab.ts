/**
 * A checkout that was installed by hand and is taken over by `understudy setup`, with those blocks of the guides that
 * `npm run test:shipped` does not run. Needs root.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { addOrders, checkOrders, makeBare } from './bare-redis.ts';
import { checkKeyIsConfined, checkSecretsAreHidden } from './exposure.ts';
import { installManually } from './manual-installation.ts';
import { atReadersPace, blocksOf, guide, type PageBlock, unattended, yamlOf } from './page-blocks.ts';
import { redisPackage } from './root-file-system.ts';
import { cacheCompiledCode, prepareController, shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';

const lab = temporaryLab('service');
const controller = 'ct102';
const folder = '/var/lib/understudy-controller';
const page = guide('two-hosts');
const fencing = guide('power-fencing');
const monitoring = guide('monitoring');

const on = (node: string, script: string, input = '') => shell(lab, node, script, input);

const machines = ({ where }: PageBlock): string[] => {
  const named = where.split(/[,:]/)[0]?.split(' and ') ?? [];
  return named.map((name) => ({ 'the controller': controller, 'the hypervisor': 'n2' })[name] ?? name);
};

/** Runs the blocks of a section, and returns their output. */
async function follow(heading: string, text = page): Promise<string> {
  const seen: string[] = [];
  for (const block of blocksOf(text, heading))
    for (const node of machines(block)) seen.push(await atReadersPace(on(node, unattended(block.script))));
  return seen.join('\n');
}

const understudy = (args: string) =>
  lab.ssh(controller, `cd ${folder} && understudy --file quantshift.yaml ${args}`);

const does = async (args: string): Promise<void> => {
  const { code, stdout, stderr } = await understudy(args);
  assert.equal(code, 0, `understudy ${args}\n${stdout}${stderr}`);
};

/** What `status` says; its exit code shows whether all is well. */
const headline = async (): Promise<string> =>
  (await understudy('status --verbose')).stdout.replaceAll(/\s+/g, ' ').replaceAll('\u001b', '');

const sees = (what: string, timeoutMs = 60_000) =>
  until(`status says: ${what}`, async () => (await headline()).includes(what), {
    timeoutMs,
    everyMs: 500,
  }).catch(async (cause: unknown) => {
    throw new Error(`it says: ${await headline()}`, { cause });
  });

/** Until then it cannot become the primary. */
const follows = (node: string) =>
  until(`${node} follows`, async () => (await headline()).includes(`${node} replica up up`));

const converged = 'Healthy: ct100 is primary, ct101 is in sync, 3 programs run on ct100.';

const thirdProgram =
  'cd /etc/systemd/system; sed s/crypto/kraken/g quantshift-crypto.service >quantshift-kraken.service';

/** Redis and the three programs of the node where all is at work: another process is another number. */
const workers = () =>
  on('ct100', 'systemctl show -P MainPID redis-server quantshift-equity quantshift-crypto quantshift-kraken');

let atWork = '';

before(async () => {
  await lab.up({ nodes: 3, hypervisor: true });
  for (const node of ['ct100', 'ct101']) {
    await makeBare(lab, node);
    await on(node, `${thirdProgram}; systemctl start redis-server`);
  }
  await addOrders(lab, 'ct100');
  await on('ct100', 'systemctl start quantshift-equity quantshift-crypto quantshift-kraken');
  atWork = await workers();
  assert.ok(!/^0$/m.test(atWork), atWork);
  await prepareController(lab, controller);
  await cacheCompiledCode(lab, controller);
});
after(() => lab.clean());

test('an installation by hand works, and restarts nothing', async () => {
  await until(
    'the programs are connected',
    async () => (await lab.redis('ct100', 'CLIENT', 'LIST')).match(/cmd=set /g)?.length === 3,
    { everyMs: 200 },
  );
  await installManually(lab, controller, () =>
    on(controller, `sed -i 's/^spec:/spec:\\n  switchover: {trialSeconds: 1}/' ${folder}/quantshift.yaml`),
  );
  await sees(converged);
  assert.equal(await workers(), atWork);
  assert.equal(await on('ct100', 'journalctl --no-pager --quiet -t sudo'), '', 'looks fill no log');
});

test('the key that was installed can do nothing else', async () => {
  await checkKeyIsConfined(lab, controller, 'ct100');
  const { code, stderr } = await lab.ssh('ct101', 'systemctl start quantshift-equity');
  assert.notEqual(code, 0, 'the guard holds it back');
  assert.match(stderr, /Assertion failed/);
});

test('a new password and a restart of the service: every node takes it, and the former one for a day', async () => {
  const former = await on(controller, 'cat /etc/understudy/redis-password');
  const said = (await understudy('rotate-password')).stdout;
  assert.match(
    said,
    /connected since before the change[\s\S]*quantshift-equity\.service on 127\.0\.0\.1:\d+/,
  );
  assert.notEqual(await on(controller, 'cat /etc/understudy/redis-password'), former);
  await sees('The old password works too, until');
  await sees(converged);
  assert.match(await lab.redis('n27', 'PING'), /PONG/);
  const early = await understudy('rotate-password --finish');
  assert.equal(early.code, 3);
  assert.match(early.stderr, /Refused: these are connected with the former password/);
});

test('a service whose secret is away for a while is started until it can start, and leaves no core file', async () => {
  const shown = (what: string) => on(controller, `systemctl show -P ${what} understudy`);
  assert.equal(await shown('LimitCORE'), '0');
  await on(controller, 'mv /etc/understudy/redis-password /root; systemctl restart understudy || :');
  const tries = async () => Number(await shown('NRestarts')) > 6;
  await until('systemd has tried more often than it does by default', tries, {
    timeoutMs: 60_000,
    everyMs: 500,
  });
  await on(controller, 'mv /root/redis-password /etc/understudy');
  await sees(converged);
});

test("the group's file is in place as soon as the first start of the service returns", async () => {
  // At a first start, systemd moves the folder into /var/lib/private, and only then links to it.
  const firstStart = `systemctl stop understudy; rm ${folder}; mv /var/lib/private/understudy-controller /var/lib
    systemctl start understudy; [ -L ${folder} ]; [ -f ${folder}/quantshift.yaml ]`;
  for (let round = 0; round < 3; round += 1) await on(controller, firstStart);
  await sees(converged);
});

test('setup takes that installation over, and keeps its group', async () => {
  const group = await on(controller, `cat ${folder}/quantshift.yaml`);
  assert.match(await follow('2. '), /Run understudy\.service.*quantshift is protected/s);
  assert.equal(await on(controller, `cat ${folder}/quantshift.yaml`), group);
  assert.equal(await workers(), atWork);
});

test('a switchover by command, and back by an edit with the controller killed in the midst', async () => {
  assert.match(await follow('3. '), /ct101 is primary now \(.*nothing lost/s);
  const born = await on(controller, 'systemctl show -P MainPID understudy');
  await on(controller, `sed -i 's/primary: ct101/primary: ct100/' ${folder}/quantshift.yaml`);
  await on(controller, 'systemctl kill --signal=KILL understudy');
  await sees(converged);
  assert.notEqual(await on(controller, 'systemctl show -P MainPID understudy'), born);
});

test('the first failover, and back', async () => {
  const [crash, back] = blocksOf(page, 'Fail over and back');
  assert.ok(crash && back);
  await atReadersPace(on('ct100', crash.script));
  await sees('ct101 is primary');
  await until('its units run there', async () => (await headline()).includes('3 running'));
  await follows('ct100');
  assert.match(await on(controller, back.script), /ct100 is primary now[\s\S]*nothing lost/);
  await sees(converged);
});

test('the controller is lost, and the standby too: the page has the way out', async () => {
  const [journal, takeOver] = blocksOf(guide('troubleshooting'), 'The programs stopped');
  assert.ok(journal && takeOver);
  await on(controller, 'systemctl stop understudy');
  await lab.kill('n28');
  const isStopped = async () => /Stopped .*quantshift-equity/.test(await on('ct100', journal.script));
  await until('the watch has stopped the programs', isStopped, { everyMs: 500 });
  // The watchdog logs before it acts, and starting a unit that is still active succeeds.
  const isDown = async () =>
    /inactive|failed/.test(await on('ct100', 'systemctl show -P ActiveState quantshift-equity'));
  await until('the program has exited', isDown, { everyMs: 200 });
  assert.notEqual((await lab.ssh('ct100', 'systemctl start quantshift-equity')).code, 0);
  const refusal = await lab.ssh('ct100', takeOver.script, { input: 'no\n' });
  assert.equal(refusal.code, 1);
  assert.match(refusal.stdout, /nothing was changed/);
  assert.match(await on('ct100', takeOver.script, 'yes\n'), /done: .*quantshift-equity/);
  assert.match(
    await on('ct100', 'systemctl is-active quantshift-equity quantshift-crypto'),
    /^active\nactive$/,
  );
  assert.match(await lab.redis('n27', 'SET', 'written', 'alone'), /OK/);
  await lab.boot('n28');
  await on(controller, 'systemctl start understudy');
  await sees(converged);
});

test('docs/power-fencing.md: the key is authorized first, so setup and doctor find working fences', async () => {
  assert.doesNotMatch(await fenceOfThePage(), /The fence of \w+ does not work|cannot count on the fences/);
  assert.doesNotMatch((await understudy('doctor')).stdout, /fence/i);
  await sees('ct100: works; no power-off drill passed');
  await sees('ct101: works; no power-off drill passed');
  await sees(converged);
});

test("setup --yes prints the guide's drills without running them, and both fences pass them", async () => {
  const [drills] = blocksOf(fencing, 'Run the drill');
  assert.ok(drills);
  const printed = (await on(controller, 'understudy setup --yes')).match(/(?<=^ {2})understudy .*/gm);
  assert.deepEqual(printed?.slice(-4), drills.script.trim().split('\n'));
  await sees('ct100: works; no power-off drill passed');
  await on(controller, drills.script.replaceAll('power-off', 'power-off --yes'));
  await sees('ct100: works; passed a power-off drill');
  await sees('ct101: works; passed a power-off drill');
  await sees(converged);
});

test('fencing from outside: a host that is frozen is switched off, and stays off without powerOn', async () => {
  await on(controller, `sed -i '/powerOn:/d' ${folder}/quantshift.yaml`);
  await sees(converged);
  await lab.freeze('n27');
  await sees('ct101 is primary, but a failover is at risk. ct100 is off. The controller switched it off');
  const { stdout } = await understudy('status --json');
  assert.deepEqual([lab.isOn('n27'), /"proof":"PoweredOff"/.test(stdout)], [false, true]);
  await lab.boot('n27');
  await follows('ct100');
  await does('failback');
});

/** Follows the section in its order, with each node's own number in its fence. Returns what setup says. */
async function fenceOfThePage(): Promise<string> {
  const [script, authorization, setup] = blocksOf(fencing, 'Over SSH');
  assert.ok(script && authorization && setup);
  await on('n2', script.script);
  await on(controller, authorization.script);
  const fence = yamlOf(fencing, 'fence:\n        ssh:');
  const group = await on(controller, `cat ${folder}/quantshift.yaml`);
  const fenced = group
    .replace(/( +ssh: \{host: 10\.92\.3\.27.*\n)/, `$1${fence}`)
    .replace(/( +ssh: \{host: 10\.92\.3\.28.*\n)/, `$1${fence.replaceAll('"100"', '"101"')}`);
  assert.equal(fenced.split('confirm:').length, 3);
  await on(controller, `cat >${folder}/quantshift.yaml`, `${fenced}\n`);
  const seen = await on(controller, unattended(setup.script));
  assert.match(await on(controller, `cd ${folder} && understudy --file quantshift.yaml validate`), /: valid/);
  const more =
    'ssh -i /etc/understudy/ssh-key -o UserKnownHostsFile=/etc/understudy/known-hosts root@10.92.3.2';
  assert.match((await lab.ssh(controller, `${more} pct destroy 100`)).stderr, /refused: pct destroy 100/);
  return seen;
}

test('docs/maintenance.md and docs/backups.md: an upgrade, a drill, backups, lost data', async () => {
  const maintenance = guide('maintenance') + guide('backups');
  const run = async (heading: string, change = (script: string) => script): Promise<string> => {
    const seen: string[] = [];
    for (const block of blocksOf(maintenance, heading))
      for (const node of block.where.startsWith('ct101, then') ? ['ct101', 'ct100'] : machines(block))
        seen.push(await on(node, change(block.script)));
    return seen.join('\n');
  };
  await sees(converged);
  // The hosts reach no mirror: the same package again, as an upgrade does it.
  await run('Upgrade Redis', (script) =>
    script.replace('--only-upgrade -y redis-server', `--reinstall -y -qq ${redisPackage}`),
  );
  await sees('ct101 is primary instead of ct100.');
  await follows('ct100');
  await does('failback');
  await sees(converged);
  assert.match(await run('Drills'), /has passed[\s\S]*none lost/);
  await on(
    controller,
    `sed -i 's/^spec:/spec:\\n  backup: {to: {directory: \\/var\\/lib\\/understudy-controller\\/backups}}/' ${folder}/quantshift.yaml`,
  );
  await lab.redis('n27', 'SET', 'order:1', 'one');
  assert.match(await run('Take backups'), /It was loaded again: [\s\S]*loaded again/);
  const [single, whole] = blocksOf(maintenance, 'Restore');
  assert.ok(single && whole);
  await lab.redis('n27', 'DEL', 'order:1');
  const said = await on(controller, single.script.replaceAll('kept', 'latest'));
  assert.match(said, /lacks 1 key:\n {2}order:1[\s\S]*1 key was copied/);
  assert.match(await on(controller, whole.script), /ct101 is primary[\s\S]*ct100 is primary/);
  assert.equal(await lab.redis('n27', 'GET', 'order:1'), 'one');
  await sees(converged);
});

test('docs/gitops.md: a valid file from a checkout takes effect, and an invalid one is not deployed', async () => {
  const [deploy] = blocksOf(guide('gitops'), 'Your own checkout');
  assert.ok(deploy);
  await on(controller, `mkdir checkout; cp ${folder}/quantshift.yaml checkout`);
  const sync = (primary: string) =>
    lab.ssh(
      controller,
      `cd checkout; sed -i 's/primary: .*/primary: ${primary}/' quantshift.yaml\n${deploy.script}`,
    );
  assert.equal((await sync('typo')).code, 2);
  await does('validate');
  await sync('ct101');
  await sees('Healthy: ct101 is primary');
  await sync('ct100');
  await sees(converged);
});

/** Stands in for ntfy.sh, and keeps what a phone would show. */
const phone = `require('node:http').createServer((request, response) => {
  let text = '';
  request.on('data', (chunk) => { text += chunk; });
  request.on('end', () => { require('node:fs').appendFileSync('/tmp/phone', text + '\\n'); response.end('{}'); });
}).listen(8099, '127.0.0.1')`;

test('docs/monitoring.md: from nothing to a message on a phone', async () => {
  await on(controller, 'cat >/tmp/phone.cjs', phone);
  await on(
    controller,
    'systemd-run --quiet --unit=phone /opt/understudy/node_modules/.bin/node /tmp/phone.cjs',
  );
  const steps = blocksOf(monitoring, 'Phone notifications');
  const tried = steps.at(-1);
  assert.ok(tried);
  for (const { script } of steps.slice(0, -1))
    await on(controller, script.replaceAll('https://ntfy.sh', 'http://127.0.0.1:8099'));
  const notify = yamlOf(monitoring, 'notify:').trimEnd().replaceAll('\n', '\n  ');
  const group = await on(controller, `cat ${folder}/quantshift.yaml`);
  await on(
    controller,
    `cat >${folder}/quantshift.yaml`,
    `${group.replace(/^spec:$/m, `spec:\n  ${notify}`)}\n`,
  );
  assert.match(await on(controller, tried.script), /^ntfy: works/);
  await sees(converged);
  await does('switchover ct101');
  await until(
    'the phone to ring',
    async () => /ct101 is primary now/.test(await on(controller, 'cat /tmp/phone')),
    { everyMs: 200 },
  );
  await does('switchover ct100');
});

test('no secret is to be seen', async () => {
  const topic = (await on(controller, 'cat /etc/understudy/ntfy-url')).split('/').at(-1) ?? '';
  assert.ok(topic.length > 10);
  await checkSecretsAreHidden(lab, controller, { "the phone's topic": topic });
});

test('teardown removes an installation that was made by hand', async () => {
  await does('teardown --yes');
  assert.equal(await on('ct100', 'systemctl is-active quantshift-equity redis-server'), 'active\nactive');
  assert.match(await lab.redis('n27', 'CONFIG', 'GET', 'min-replicas-to-write'), /\n0$/);
  for (const node of ['ct100', 'ct101'])
    assert.equal(
      await on(
        node,
        'ls -d /etc/understudy /etc/sudoers.d/understudy /etc/systemd/system/quantshift-*.d 2>/dev/null || :; id -u understudy 2>/dev/null || :',
      ),
      '',
    );
});

test('both servers have the data from before the installation', async () => {
  for (const node of ['ct100', 'ct101']) await checkOrders(lab, node);
});
