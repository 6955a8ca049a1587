import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { run } from '../../../e2e/lab/command.ts';
import { controllerName } from '../chaos-stage.ts';
import {
  type Annoyance,
  call,
  demand,
  eventually,
  last,
  onBothSides,
  onPrimaries,
  type Scene,
  settingOf,
  withSetting,
} from './annoyance.ts';
import { disconnected } from './line.ts';
import { managed, remoteAddress, twin } from './twin-stage.ts';

/** Long enough for the controller to read everything once. */
const outlastProbes = (scene: Scene): Promise<void> => last(scene, 6_000, 8_000);

const killClients = (type: string): Annoyance => ({
  name: `client-kill-${type}`,
  causes: disconnected,
  play: (scene) => scene.workload.withoutNewcomers(() => onPrimaries(scene, 'CLIENT', 'KILL', 'TYPE', type)),
});

const pause = (mode: 'WRITE' | 'ALL'): Annoyance => ({
  name: `client-pause-${mode.toLowerCase()}`,
  causes: 'slow reply',
  play: async (scene) => {
    const ms = scene.lengthMs(2_000, 9_000);
    await onPrimaries(scene, 'CLIENT', 'PAUSE', String(ms), mode);
    await delay(ms);
  },
});

/** Redis replies OK, or the annoyance fails. */
const command = (name: string, verb: string, ...args: string[]): Annoyance => ({
  name,
  play: async (scene) => {
    await onPrimaries(scene, verb, ...args);
    await outlastProbes(scene);
  },
});

/** Takes a permission from the user that the clients and the controller share. The clients do not need it. */
const revoke = (name: string, ...rules: string[]): Annoyance => ({
  name,
  play: async (scene) => {
    await onPrimaries(scene, 'ACL', 'LOG', 'RESET');
    await onPrimaries(scene, 'ACL', 'SETUSER', 'default', ...rules);
    await last(scene, 7_000, 12_000);
    await onPrimaries(scene, 'ACL', 'SETUSER', 'default', '+@all');
    demand(
      ((await call(scene, managed.primary, 'ACL', 'LOG')) as unknown[]).length > 0,
      'a command was denied',
    );
  },
});

const onHosts = (name: string, script: string, causes?: string): Annoyance => ({
  name,
  ...(causes !== undefined && { causes }),
  play: async (scene) => {
    await onBothSides(scene, ({ primary }) => scene.stage.run(primary, script));
    await outlastProbes(scene);
  },
});

async function untilNoticed(scene: Scene, edit: () => unknown): Promise<void> {
  const { process: controller } = scene.controller;
  const mark = controller?.mark ?? 0;
  await edit();
  await eventually('the controller to notice the edit', async () => (controller?.mark ?? 0) > mark);
  await outlastProbes(scene);
  await scene.stage.ask({ spec: scene.stage.ordinarySpec });
}

const editSpec = (name: string, change: (spec: Scene['stage']['ordinarySpec']) => object): Annoyance => ({
  name,
  store: 'file',
  play: (scene) => {
    const { stage } = scene;
    return untilNoticed(scene, () =>
      stage.ask({ spec: { ...stage.ordinarySpec, ...change(stage.ordinarySpec) } }),
    );
  },
});

const megabyte = 1024 * 1024;
const fill = "for _, key in ipairs(KEYS) do redis.call('SET', key, string.rep('x', 100000), 'EX', 600) end";

/** Memory runs short under the spec's limit, so an administrator raises it on both nodes, and the data outgrows the old one. */
async function raiseMaxmemory(scene: Scene): Promise<void> {
  const { stage, workload } = scene;
  const { ordinarySpec } = stage;
  const used = await onBothSides(scene, async ({ primary }) =>
    Number((await stage.info(primary)).used_memory),
  );
  const limit = Math.max(...used) + 16 * megabyte;
  const limitOf = (machine: string): Promise<number> => settingOf(scene, machine, 'maxmemory').then(Number);
  const config = { maxmemory: String(limit) };
  await stage.ask({ spec: { ...ordinarySpec, redis: { ...ordinarySpec.redis, config } } });
  for (const node of stage.nodes)
    await eventually(`the spec's limit on ${node}`, async () => (await limitOf(node)) === limit);
  await outlastProbes(scene);
  const keys = Array.from({ length: 400 }, (_, at) => `cached:${at}`);
  await onBothSides(scene, async ({ name, primary, standby }) => {
    const raised = String(limit + 200 * megabyte);
    await call(scene, standby, 'CONFIG', 'SET', 'maxmemory', raised);
    // In one step, since the controller rightly restores the spec's limit as long as the data fits.
    await stage.admin(primary, (admin) =>
      admin
        .multi()
        .config('SET', 'maxmemory', raised)
        .eval(fill, keys.length, ...keys)
        .exec(),
    );
    workload.receipts[name].expect(keys);
  });
  demand(Number((await stage.info(twin.primary)).used_memory) > limit, 'the data outgrew the limit');
  await outlastProbes(scene);
  await workload.audit();
  await stage.ask({ spec: ordinarySpec });
  await last(scene, 3_000, 3_000);
  await onBothSides(scene, async ({ primary, standby }) => {
    await call(scene, primary, 'DEL', ...keys);
    for (const machine of [primary, standby]) await call(scene, machine, 'CONFIG', 'SET', 'maxmemory', '0');
  });
}

/** The program exits with 0 after each batch. In the managed group, the controller has to start it again. */
const finishBatches = (scene: Scene): Promise<unknown> =>
  onBothSides(scene, async ({ primary }) => {
    const starts = (): number => scene.stage.programLog(primary).split('batch start').length;
    for (let batch = 0; batch < 6; batch += 1) {
      const before = starts();
      await delay(1_500);
      await scene.stage.run(primary, 'systemctl kill --kill-whom=main --signal=USR1 batch');
      await eventually('the next batch', async () => starts() > before);
    }
  });

async function takeNetworkAway(): Promise<void> {
  const rules = `ip daddr ${remoteAddress} drop; ip saddr ${remoteAddress} drop;`;
  const chains = ['input', 'output'].map(
    (hook) => `chain ${hook} { type filter hook ${hook} priority 0; ${rules} };`,
  );
  // Linux sends no keepalive while a reply is unacknowledged, and delays an ACK by up to 200 ms.
  await delay(500);
  await run(['nft', `table ip gap { ${chains.join(' ')} }`]);
  await delay(10_000);
  await run(['nft', 'delete table ip gap']);
}

/** An administrator's ordinary work and mistakes. */
export const administratorAnnoyances: readonly Annoyance[] = [
  { name: 'subscriber-network-away', play: takeNetworkAway },
  { name: 'short-batches', play: finishBatches },
  killClients('normal'),
  killClients('pubsub'),
  pause('WRITE'),
  pause('ALL'),
  command('flushdb', 'FLUSHDB'),
  command('flushall', 'FLUSHALL'),
  command('config-resetstat', 'CONFIG', 'RESETSTAT'),
  command('config-rewrite', 'CONFIG', 'REWRITE'),
  command('replicaof-no-one-on-primary', 'REPLICAOF', 'NO', 'ONE'),
  {
    name: 'config-set',
    play: (scene) => withSetting(scene, 'primary', ['repl-backlog-size', '16kb'], () => outlastProbes(scene)),
  },
  {
    name: 'aof-off-and-on',
    play: (scene) => withSetting(scene, 'primary', ['appendonly', 'no'], () => outlastProbes(scene)),
  },
  { name: 'maxmemory-raised-by-hand', store: 'file', play: raiseMaxmemory },
  revoke('acl-without-info', '-info'),
  revoke('acl-without-config', '-config', '-client'),
  onHosts('bot-killed', 'systemctl kill --signal=KILL bot', 'killed'),
  onHosts('bot-restarted', 'systemctl restart bot', 'stopped'),
  onHosts('daemon-reexec', 'systemctl daemon-reexec'),
  {
    name: 'sshd-stopped',
    play: async (scene) => {
      await onBothSides(scene, ({ primary }) => scene.stage.run(primary, 'systemctl stop ssh'));
      for (const door of scene.stage.doors) door.drop(controllerName);
      await last(scene, 7_000, 12_000);
      await onBothSides(scene, ({ primary }) => scene.stage.run(primary, 'systemctl start ssh'));
    },
  },
  editSpec('spec-unknown-field', () => ({ failovr: {} })),
  editSpec('spec-unknown-primary', () => ({ primary: 'aa' })),
  editSpec('spec-unknown-setting', ({ redis }) => ({
    redis: { ...redis, config: { 'maxmemory-polcy': 'noeviction' } },
  })),
  editSpec('spec-unknown-unit', ({ units }) => ({ units: [units, { name: 'bott.service' }].flat() })),
  editSpec('spec-unknown-password-file', () => ({
    redis: { auth: { passwordFrom: { file: '/etc/no-such-file' } } },
  })),
  {
    name: 'spec-half-written',
    store: 'file',
    play: (scene) => {
      const { groupFile } = scene.stage;
      return untilNoticed(scene, () =>
        writeFileSync(groupFile, readFileSync(groupFile, 'utf8').slice(0, 200)),
      );
    },
  },
];
