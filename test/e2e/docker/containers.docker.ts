/** The blocks of docs/docker.md as printed, and the Compose file under faults. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { missingKeys } from '../../../controller/commands/demo/missing-keys.ts';
import { assertNoWriteLost } from '../../support/redis/acknowledged-writes.ts';
import { until } from '../../support/redis/until.ts';
import {
  assertKeysKept,
  assertOrdinaryReplication,
  begin,
  cliOn,
  fill,
  leaveSnapshotIn,
  scriptsOf,
} from './guide.ts';
import {
  addressOf,
  clone,
  composeFolder,
  isReadyIn,
  nodes,
  otherThan,
  proxy,
  settled,
  sh,
  writableAmong,
} from './trial.ts';

const variables = { REDISCLI_AUTH: 'a/password+of=the-shop' };

test('the trial switches over by an edit, survives a crash and follows Git', async (t) => {
  const startWriter = begin(t);
  const [up = '', showPassword = '', edit = '', kill = '', start = '', follow = ''] = scriptsOf('Try it');
  await leaveSnapshotIn('understudy_redis-a');
  // As in a clone that was made with a umask of 077.
  await sh('chmod -R go= .');
  await sh(up, clone);
  const writer = startWriter(proxy);
  assert.match(proxy.password, /^[\da-f]{64}$/);
  assert.equal(await sh(showPassword), proxy.password);
  assert.equal(await settled(), 'redis-a');
  assert.match(await (await fetch('http://localhost:8080')).text(), /<html/i);
  await writer.progress();

  await sh(edit);
  await writableAmong(['redis-b']);
  await settled();
  await writer.progress();
  await assertNoWriteLost(writer.acknowledged, proxy);

  await sh(kill);
  await writableAmong(['redis-a']);
  await writer.progress();
  await sh(start);
  assert.equal(await settled(), 'redis-a');

  const git = 'git -C /run/clone/redis -c user.name=ops -c user.email=ops@example.org';
  await sh(
    `git init -q /run/clone/redis; cp groups/trial.yaml /run/clone/redis; ${git} add .; ${git} commit -qm Add`,
  );
  const server = spawn('git', ['daemon', '--export-all', `--base-path=${clone}`], { stdio: 'ignore' });
  t.after(() => server.kill());
  const gateway = await sh(
    "docker network inspect -f '{{(index .IPAM.Config 0).Gateway}}' understudy_default",
  );
  const since = writer.acknowledged.length;
  await sh(follow.replace('https://git.example.org/ops/redis.git', `git://${gateway}/misspelt`));
  await until('a failed fetch', async () =>
    /git fetch failed/.test(await sh('docker compose logs controller')),
  );
  assert.equal(await settled(), 'redis-a');
  await writer.progress();
  await sh(follow.replace('https://git.example.org/ops/redis.git', `git://${gateway}/redis`));
  // The group has kept its history, so the value that the failover overruled moves nothing.
  assert.equal(await settled(), 'redis-a');
  for (const node of nodes) {
    await sh(`sed -i 's/primary: .*/primary: ${node}/' /run/clone/redis/trial.yaml; ${git} commit -qam Move`);
    await sh('docker compose exec controller understudy sync');
    assert.equal(await settled(), node);
  }
  await writer.progress();
  await assertNoWriteLost(writer.acknowledged.slice(since), proxy);
  for (const node of nodes) await assertKeysKept(`understudy-${node}-1`);
});

test('the trial starts on other ports if its own are taken', async (t) => {
  const startWriter = begin(t);
  for (const port of [8080, proxy.port]) {
    const server = createServer().listen(port, '127.0.0.1');
    t.after(() => server.close());
  }
  await sh('docker compose up -d', composeFolder, { UNDERSTUDY_WEB_PORT: 8081, UNDERSTUDY_PROXY_PORT: 6381 });
  await startWriter({ ...proxy, port: 6381 }).progress();
  await until('the web UI', () =>
    fetch('http://localhost:8081').then(
      ({ ok }) => ok,
      () => false,
    ),
  );
});

/** Starts the trial under a writer. */
async function underWrites(t: TestContext) {
  const startWriter = begin(t);
  await sh('docker compose up -d');
  const writer = startWriter(proxy);
  await settled();
  let [kept, checked] = [[] as string[], 0];
  /** Earlier writes must survive every step. A step that `mayLose` may cost those that were made during it. */
  const step = async (name: string, mayLose: boolean, work: () => Promise<unknown>): Promise<void> => {
    writer.longestGapMs = 0;
    await work();
    await writer.progress();
    await settled();
    await writer.progress();
    const fresh = writer.acknowledged.slice(checked);
    checked += fresh.length;
    const lost = new Set(mayLose ? await missingKeys(fresh, proxy) : []);
    kept = [...kept, ...fresh.filter((key) => !lost.has(key))];
    console.error(
      `${name}: writes stopped for ${Math.round(writer.longestGapMs)} ms, ${lost.size} were lost`,
    );
    await assertNoWriteLost(kept, proxy);
    await writer.progress();
  };
  await step('the start', false, () => writer.progress());
  return { step, writer };
}

test('the trial recovers by itself from whatever happens to a container', async (t) => {
  const { step, writer } = await underWrites(t);
  for (const role of ['primary', 'standby', 'controller', 'proxy'])
    for (const verb of ['kill', 'stop', 'restart', 'freeze']) {
      const primary = await settled();
      const service = { primary, standby: otherThan(primary) }[role] ?? role;
      const container = `understudy-${service}-1`;
      // `docker pause` needs a control group, which this engine lacks.
      const first = await sh(`docker inspect -f '{{.State.Pid}}' ${container}`);
      const signal = (name: string) => `kill -${name} ${first} $(cat /proc/${first}/task/${first}/children)`;
      const [down, up] =
        verb === 'freeze'
          ? [signal('STOP'), signal('CONT')]
          : [`docker ${verb} ${container}`, `docker start ${container}`];
      await step(`${verb} of the ${role}`, role === 'primary' && /kill|freeze/.test(verb), async () => {
        await sh(down);
        if (role === 'primary' && verb !== 'restart') await writableAmong([otherThan(service)]);
        // Longer than the write fence and the detection of an unreachable node take.
        else if (verb === 'freeze') await delay(12_000);
        if (role !== 'proxy') await writer.progress();
        await sh(up);
      });
    }
});

test('down and up lose nothing, with swapped addresses and a late controller', async (t) => {
  const { step } = await underWrites(t);
  const addresses = () => Promise.all(nodes.map((one) => addressOf(`understudy-${one}-1`)));
  for (const node of nodes) {
    await step(`switchover to ${node}`, false, () =>
      sh(`docker compose exec -u root controller understudy switchover ${node}`),
    );
    await step(`down and up with ${node} as the primary`, false, async () => {
      const swapped = (await addresses()).toReversed();
      await sh('docker compose down');
      const services = nodes.map((one, at) => [
        one,
        { networks: { default: { ipv4_address: swapped[at] } } },
      ]);
      const networks = { default: { ipam: { config: [{ subnet: swapped[0]?.replace(/\d+$/, '0/24') }] } } };
      const override = JSON.stringify({ services: Object.fromEntries(services), networks });
      writeFileSync(join(composeFolder, 'compose.override.yaml'), override);
      await sh('docker compose up -d redis-a redis-b proxy');
      assert.deepEqual(await addresses(), swapped);
      await delay(6_000);
      await sh('docker compose up -d');
    });
  }
});

const untilReady = (conditions?: string[]) =>
  until('a ready group', async () => isReadyIn('understudy', conditions), { everyMs: 200 });

/** Kills the primary of a group that `adopt` has written, and waits until the other server accepts writes. */
async function crash(container: string, standby: string, conditions?: string[]): Promise<void> {
  await untilReady(conditions);
  const cli = (on: string, command: string) => cliOn(on, command, variables.REDISCLI_AUTH);
  assert.equal(await cli(container, 'set order 1'), 'OK');
  await until('the write on the standby', async () => (await cli(standby, 'get order')) === '1');
  await sh(`docker kill ${container}`);
  await until('a failover', async () => (await cli(standby, 'incr order')) === '2', { everyMs: 200 });
}

/** Starts a primary with keys in snapshots only and a standby with --replicaof, adopts them, and takes the guide's step. */
async function adoptContainers(): Promise<void> {
  const run = (name: string, options: string) =>
    `docker run -d --name ${name} --network shop -u redis -v ${name}:/data redis:8-alpine redis-server \
      --requirepass "$REDISCLI_AUTH" --masterauth "$REDISCLI_AUTH" --maxmemory 300mb ${options}`;
  const servers = [run('redis-a', ''), run('redis-b', '--replicaof redis-a 6379')];
  await sh(['docker network create shop', ...servers].join('\n'), clone, variables);
  await fill('redis-a', variables.REDISCLI_AUTH);
  const said = await sh(scriptsOf('Your own containers').join(''), clone, variables);
  assert.match(said, /started with replicaof.*The group is paused/s);
  assert.ok(!said.includes(variables.REDISCLI_AUTH));
  await sh(`docker stop redis-b; docker rm redis-b; ${run('redis-b', '')}`, clone, variables);
  await until('redis-b', async () =>
    /PONG/.test(await cliOn('redis-b', 'ping', variables.REDISCLI_AUTH).catch(() => '')),
  );
  await sh(scriptsOf('A standby that starts').join(''), clone, variables);
}

test('two running containers survive a crash once they are adopted', async (t) => {
  begin(t);
  await adoptContainers();
  // Without config files, FailoverReady warns of the next restart.
  await crash('redis-a', 'redis-b', ['Ready']);
  await assertKeysKept('redis-b', variables.REDISCLI_AUTH);
});

test('adopt leaves a group paused whose standby gets its role from a mounted file', async (t) => {
  begin(t);
  const run = (name: string, line: string) =>
    `printf 'protected-mode no\\n${line}\\n' >${name}.conf
    docker run -d --name ${name} --network shop -v "$PWD/${name}.conf:/etc/redis.conf:ro" redis:8-alpine \
      sh -c 'exec redis-server /etc/redis.conf'`;
  const servers = [run('redis-a', ''), run('redis-b', 'replicaof redis-a 6379')];
  await sh(['docker network create shop', ...servers].join('\n'), clone);
  const said = await sh(scriptsOf('Your own containers').join(''), clone);
  assert.match(
    said.replace(/\s+/g, ' '),
    /redis-b was started with replicaof.*outside its data folder.*is paused/,
  );
});

test('adopted containers keep their keys through config files, a crash, a new password and teardown', async (t) => {
  begin(t);
  await adoptContainers();
  const [replace = '', allowRewrite = '', rotate = ''] = scriptsOf('Give a container');
  await untilReady(['Ready']);
  for (const NAME of ['redis-b', 'redis-a']) await sh(replace, clone, { ...variables, NAME });
  await sh(allowRewrite, clone);
  await until('redis-a as a standby', async () =>
    /link_status:up/.test(await cliOn('redis-a', 'info replication', variables.REDISCLI_AUTH)),
  );
  await crash('redis-b', 'redis-a');
  await sh('docker start redis-b');
  await untilReady();

  await sh(rotate, clone);
  await sh('docker exec understudy understudy rotate-password --finish');
  const password = await sh('docker exec understudy cat /data/password');
  assert.notEqual(password, variables.REDISCLI_AUTH);

  await sh('docker exec understudy understudy teardown --yes; docker rm -f understudy');
  await assertOrdinaryReplication('redis-a', ['redis-b'], password);
  for (const node of nodes) {
    assert.match(await cliOn(node, 'config get maxmemory', password), /314572800/);
    assert.match(await cliOn(node, 'module list', password), /json/);
  }
});

test('servers behind published ports fail over, and Sentinel clients follow', async (t) => {
  const startWriter = begin(t);
  const [redis = '', controller = ''] = scriptsOf('On several machines');
  const [first, second] = ['10.92.3.27', '10.92.3.28'];
  await leaveSnapshotIn(`redis-${first}`);
  for (const ADDRESS of [first, second])
    await sh(`ip address add ${ADDRESS}/32 dev lo\n${redis}`, composeFolder, { ...variables, ADDRESS });
  assert.doesNotMatch(await sh(controller, clone, variables), /In the way/);
  const password = variables.REDISCLI_AUTH;
  const writer = startWriter({ sentinels: [{ host: '127.0.0.1', port: 26379 }], name: 'main', password });
  await writer.progress();
  await crash(`redis-${first}`, `redis-${second}`);
  await writer.progress();
  await sh(`docker start redis-${first}`);
  await crash(`redis-${second}`, `redis-${first}`);
  await writer.progress();
  await assertKeysKept(`redis-${first}`, password);
});
