import { chmod, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { recordFileOf } from '../../../controller/adapters/stores/file/find-state.ts';
import { until } from '../../support/redis/until.ts';
import { ChaosController } from './chaos-controller.ts';
import { type ChaosStage, controllerName, stageAs } from './chaos-stage.ts';
import { killRedis, stopRedis } from './fault-work.ts';
import { attachReplica } from './guest-replica.ts';
import { LocalStage } from './local-stage.ts';
import type { OrdinaryFault } from './ordinary-faults.ts';

export interface FaultTools {
  readonly stage: ChaosStage;
  readonly controller: ChaosController;
  /** Asks for a switchover to another node than the primary. */
  readonly move: (to: number) => Promise<void>;
  /** Called when a node's data is taken away. */
  readonly spoilt: () => void;
}

export async function carryOutOrdinary(tools: FaultTools, fault: OrdinaryFault, node: string): Promise<void> {
  const { stage } = tools;
  switch (fault.kind) {
    case 'blocked by a script':
      return runScript(stage, node, fault.forMs);
    case 'blocked by a command':
      return ended(stage.admin(node, (admin) => admin.call('DEBUG', 'SLEEP', String(fault.forMs / 1_000))));
    case 'slow disk':
      return withSettings(stage, node, { settings: delaysOf(fault.keyMicroseconds), forMs: fault.forMs });
    case 'too little memory':
      return lackMemory(stage, node, fault.forMs);
    case 'redis loads slowly':
      return loadSlowly(tools, node, fault);
    case 'config file read-only':
      return keepConfig(stage, node, fault.forMs);
    case 'replica cut from its primary':
      return cutReplica(stage, node, fault.forMs);
    case 'replica outside the spec':
      return attachReplica(stage, node, fault.forMs);
    case 'standby maintenance':
      return stopRedis(stage, node, fault.downMs);
    default:
      return disturbControllers(tools, fault);
  }
}

type ControllerFault = Extract<OrdinaryFault, { kind: `${'two' | 'controller'}${string}` }>;

async function disturbControllers({ stage, controller, move }: FaultTools, fault: ControllerFault) {
  switch (fault.kind) {
    case 'two controllers': {
      const second = new ChaosController(stage, { isTwin: true });
      if (fault.frozen) controller.process?.freeze();
      second.start();
      await delay(fault.forMs);
      controller.process?.thaw();
      await delay(togetherMs);
      const deaths = [...second.deaths];
      await second.kill();
      if (deaths.length > 0) throw new Error(`the second controller ended by itself (${deaths})`);
      return;
    }
    case 'controller rebuilt without its status':
      await controller.kill();
      await rm(stage.statusFile, { force: true });
      await rm(await recordFileOf(join(stage.folder, 'group.yaml')), { force: true });
      await delay(fault.downMs);
      return controller.start();
    case 'controller killed, its orders late': {
      const local = stageAs(stage, LocalStage);
      await move(fault.to);
      await delay(fault.afterMs);
      for (const node of stage.nodes) local.hold(node, controllerName);
      await controller.kill();
      await delay(fault.downMs);
      controller.start();
      await delay(fault.heldMs);
      for (const node of stage.nodes) local.release(node, controllerName);
    }
  }
}

/** After a frozen controller goes on, both work for so long (ms). */
const togetherMs = 1_000;

/** Redis or a fence may end the connection before the answer: the server was blocked all the same. */
async function ended(work: Promise<unknown>): Promise<void> {
  await work.catch(() => undefined);
}

const calibration = 1_000_000;

/** By the number of rounds: a script has no clock that moves. */
async function runScript(stage: ChaosStage, node: string, forMs: number): Promise<void> {
  await stage.admin(node, async (admin) => {
    const begun = performance.now();
    await admin.eval(`for i = 1, ${calibration} do end`, 0);
    const rounds = Math.round((forMs / (performance.now() - begun)) * calibration);
    await ended(admin.eval(`for i = 1, ${rounds} do end`, 0));
  });
}

const delaysOf = (microseconds: number): Record<string, string> => ({
  'rdb-key-save-delay': String(microseconds),
  'key-load-delay': String(microseconds),
});

/** Longer than a server is down by any fault, or loads (ms). */
const backMs = 60_000;

async function withSettings(
  stage: ChaosStage,
  node: string,
  { settings, forMs }: { settings: Readonly<Record<string, string>>; forMs: number },
): Promise<void> {
  const before = await stage.admin(node, async (admin) => {
    const found: Record<string, string> = {};
    for (const [name, value] of Object.entries(settings)) {
      const [, shown] = (await admin.config('GET', name)) as string[];
      found[name] = shown ?? '';
      await admin.config('SET', name, value);
    }
    return found;
  });
  await delay(forMs);
  await restore(stage, node, before);
}

/** In its config file, too: the controller writes that now and then. */
async function restore(stage: ChaosStage, node: string, settings: Readonly<Record<string, string>>) {
  const tryOnce = async (): Promise<true | undefined> =>
    stage
      .admin(node, async (admin) => {
        for (const [name, value] of Object.entries(settings)) await admin.config('SET', name, value);
        await admin.config('REWRITE');
        return true as const;
      })
      .catch(() => undefined);
  await until(`the settings of ${node} to be as before`, tryOnce, { timeoutMs: backMs, everyMs: 100 });
}

/** The data needs more than the node may use, and a primary drops keys then. */
async function lackMemory(stage: ChaosStage, node: string, forMs: number): Promise<void> {
  const { used_memory: bytes, role } = await stage.info(node);
  // Status names a new primary only after the next probe.
  if (role === 'master') throw new Error(`${node} is no replica any more`);
  const used = Number(bytes);
  const settings = { 'maxmemory-policy': 'allkeys-random', maxmemory: String(Math.round(used * 0.8)) };
  await withSettings(stage, node, { settings, forMs });
}

async function loadSlowly(
  { stage, spoilt }: FaultTools,
  node: string,
  { keyMicroseconds }: { keyMicroseconds: number },
): Promise<void> {
  const settings = delaysOf(keyMicroseconds);
  await stage.admin(node, async (admin) => {
    for (const [name, value] of Object.entries(settings)) await admin.config('SET', name, value);
    await admin.config('REWRITE');
  });
  await killRedis(stage, node, { comeback: 'all its data', spoilt });
  await restore(stage, node, delaysOf(0));
}

async function keepConfig(stage: ChaosStage, node: string, forMs: number): Promise<void> {
  const folder = dirname(stage.configFile(node));
  await chmod(folder, 0o500);
  await delay(forMs);
  await chmod(folder, 0o700);
}

async function cutReplica(stage: ChaosStage, replica: string, forMs: number): Promise<void> {
  const primaries = stage.nodes.filter((node) => node !== replica);
  for (const primary of primaries) await stage.weather(primary, replica, { cut: true });
  await delay(forMs);
  for (const primary of primaries) await stage.weather(primary, replica, { cut: false });
}
