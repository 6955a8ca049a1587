import { chown, cp, mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../support/redis/until.ts';
import { bots, type ChaosStage, controllerName, redisUnit, stageAs } from './chaos-stage.ts';
import type { Comeback } from './fault-plan.ts';
import { LabStage } from './lab-stage.ts';
import { LocalStage } from './local-stage.ts';

/** What a server that is killed comes back with. */
interface Return {
  readonly comeback: Comeback;
  /** Called when its data is taken away. */
  readonly spoilt: () => void;
}

/** Longer than the controller's longest backoff (ms). */
const startedMs = 70_000;

/** SIGKILLs the server of the node, and waits until the controller has started it with what is left of its data. */
export async function killRedis(stage: ChaosStage, node: string, options: Return): Promise<void> {
  await untilBack(stage, node, await crash(stage, node, options), options);
}

/** Files are spoilt while the server is frozen: once it is dead, the controller may start it at any moment. */
async function crash(stage: ChaosStage, node: string, { comeback, spoilt }: Return): Promise<number> {
  const pid = stage.pidOf(node, redisUnit);
  demandStruck(pid);
  try {
    if (comeback !== 'all its data') {
      signal(pid, 'SIGSTOP');
      await spoil(stage, node, comeback);
    }
  } finally {
    signal(pid, 'SIGKILL');
  }
  if (comeback !== 'all its data' || stage.isVolatile(node)) spoilt();
  return pid;
}

async function untilBack(
  stage: ChaosStage,
  node: string,
  killed: number,
  { comeback }: Return,
): Promise<void> {
  const answers = async (): Promise<boolean> =>
    ![killed, undefined].includes(stage.pidOf(node, redisUnit)) &&
    stage.info(node).then(
      () => true,
      () => false,
    );
  await until(`the controller to start Redis on ${node}`, answers, { timeoutMs: startedMs, everyMs: 50 });
  if (comeback === 'an old snapshot' && !stage.isVolatile(node)) await keepAppending(stage, node);
}

/** The host boots again after a while, and systemd starts its Redis. */
export async function losePower(
  stage: ChaosStage,
  node: string,
  { downMs, spoilt }: Pick<Return, 'spoilt'> & { readonly downMs: number },
): Promise<void> {
  const lab = stageAs(stage, LabStage);
  await lab.powerOff(node);
  if (stage.isVolatile(node)) spoilt();
  await delay(downMs);
  await lab.powerOn(node);
}

/** Cleanly, as a package upgrade does. The controller leaves it stopped, so the same person starts it. */
export async function stopRedis(stage: ChaosStage, node: string, downMs: number): Promise<void> {
  demandStruck(stage.pidOf(node, redisUnit));
  // What hangs does not stop, and is killed at last.
  await stage.stopRedis(node);
  await delay(downMs);
  await stage.startRedis(node);
}

export async function hangRedis(stage: ChaosStage, node: string, forMs: number): Promise<void> {
  const pid = stage.pidOf(node, redisUnit);
  demandStruck(pid);
  signal(pid, 'SIGSTOP');
  await delay(forMs);
  signal(pid, 'SIGCONT');
}

/** Keeps an RDB file of the server as it is now, for an old snapshot to come. */
export async function keepSnapshot(stage: ChaosStage, node: string): Promise<void> {
  await stage.admin(node, (admin) => admin.save());
  await cp(join(stage.data(node), 'dump.rdb'), snapshotOf(stage, node));
}

async function spoil(stage: ChaosStage, node: string, comeback: Comeback): Promise<void> {
  const data = stage.data(node);
  const { uid, gid } = await stat(data);
  await rm(data, { recursive: true, force: true, maxRetries: 3 });
  await mkdir(data);
  await chown(data, uid, gid);
  if (comeback === 'nothing') return;
  const file = join(data, 'dump.rdb');
  await cp(snapshotOf(stage, node), file).then(
    () => chown(file, uid, gid),
    () => undefined,
  );
  // With an append-only file Redis ignores the snapshot.
  await editConfig(stage, node, 'no');
}

async function keepAppending(stage: ChaosStage, node: string): Promise<void> {
  await stage.admin(node, async (admin) => {
    await admin.config('SET', 'appendonly', 'yes');
    await admin.config('REWRITE');
  });
}

async function editConfig(stage: ChaosStage, node: string, appendonly: 'yes' | 'no'): Promise<void> {
  const file = stage.configFile(node);
  const text = await readFile(file, 'utf8');
  await writeFile(file, text.replace(/^appendonly \w+$/m, `appendonly ${appendonly}`), { mode: 0o600 });
}

const snapshotOf = (stage: ChaosStage, node: string): string => join(stage.folder, node, 'old.rdb');

/** Cuts or slows the ways to and from the node, and mends them. */
export async function disturb(
  stage: ChaosStage,
  node: string,
  options: { ways: 'controller' | 'nodes' | 'all'; forMs: number; delayMs?: number },
): Promise<void> {
  const bad = options.delayMs === undefined ? { cut: true } : { delayMs: options.delayMs };
  const good = options.delayMs === undefined ? { cut: false } : { delayMs: 0 };
  for (const [door, source] of ways(stage, node, options.ways)) await stage.weather(door, source, bad);
  await delay(options.forMs);
  for (const [door, source] of ways(stage, node, options.ways)) await stage.weather(door, source, good);
}

function ways(
  { nodes }: ChaosStage,
  node: string,
  which: 'controller' | 'nodes' | 'all',
): (readonly [door: string, source: string])[] {
  const others = nodes.filter((other) => other !== node);
  return [
    ...(which === 'nodes' ? [] : [[node, controllerName] as const]),
    ...(which === 'controller'
      ? []
      : others.flatMap((other) => [[node, other] as const, [other, node] as const])),
  ];
}

/** Its last writes go nowhere else, and it dies with them. */
export async function dieAlone(
  stage: ChaosStage,
  node: string,
  options: Return & { readonly aloneMs: number },
): Promise<void> {
  for (const [door, source] of ways(stage, node, 'nodes')) await stage.weather(door, source, { cut: true });
  await delay(options.aloneMs);
  let killed: number;
  try {
    killed = await crash(stage, node, options);
  } finally {
    for (const [door, source] of ways(stage, node, 'nodes')) {
      stageAs(stage, LocalStage).drop(door, source);
      await stage.weather(door, source, { cut: false });
    }
  }
  await untilBack(stage, node, killed, options);
}

/** SIGKILLs the bot wherever it runs. */
export function killBot(stage: ChaosStage, bot: number): void {
  const unit = `${bots[bot] ?? bots[0]}.service`;
  const pids = stage.nodes.flatMap((node) => stage.pidOf(node, unit) ?? []);
  for (const pid of pids) signal(pid, 'SIGKILL');
  demandStruck(pids[0]);
}

export async function deafen(
  stage: ChaosStage,
  forMs: number,
  meanwhile: () => Promise<void>,
): Promise<void> {
  // A host that is off cannot be written to, and has no bots.
  await Promise.allSettled(stage.nodes.map((node) => writeFile(stage.deafFile(node), '')));
  await meanwhile();
  await delay(forMs);
  await Promise.all(stage.nodes.map((node) => rm(stage.deafFile(node), { force: true })));
}

/** No snapshot of the node can be written: where it belongs there is a folder now. */
export async function fillDisk(stage: ChaosStage, node: string, forMs: number): Promise<void> {
  const file = join(stage.data(node), 'dump.rdb');
  await rm(file, { recursive: true, force: true });
  await mkdir(join(file, 'full'), { recursive: true });
  await delay(forMs);
  await rm(file, { recursive: true, force: true });
}

export async function promoteByHand(stage: ChaosStage, node: string): Promise<void> {
  await stage.admin(node, (admin) => admin.call('REPLICAOF', 'NO', 'ONE'));
}

/** A fault that found nobody to strike was none. */
function demandStruck(pid: number | undefined): asserts pid is number {
  if (pid === undefined) throw new Error('it did not run: nobody was struck');
}

function signal(pid: number | undefined, name: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(pid, name);
  } catch {
    // gone meanwhile
  }
}
