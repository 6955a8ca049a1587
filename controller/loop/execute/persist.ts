/** Makes a server's role, settings and passwords outlive a restart (docs/design/settings.md). */
import { type Failure, type Outcome, unknown } from '../../../reconcilers/action.ts';
import { awakeFence, isDormant } from '../../../reconcilers/facts/closed-to-writes.ts';
import { isItsRole } from '../../../reconcilers/facts/observation.ts';
import {
  errnoDetail,
  includedDetail,
  skippedDetail,
  unsavedDetail,
} from '../../../reconcilers/plan/settings/config-files.ts';
import {
  type Declaration,
  rewriteHazard,
  type StartupConfig,
} from '../../../reconcilers/plan/settings/config-rewrite.ts';
import { aofOff, isAofUnfinished } from '../../../reconcilers/plan/settings/first-aof.ts';
import { RedisReason } from '../../adapters/redis/refusals.ts';
import { errnoOfErrorReply } from '../../adapters/redis/transport/classify-fault.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { StartRecord } from '../../ports/host.ts';
import type { Reply } from '../../ports/redis-node.ts';
import { done, inOrder } from './outcomes.ts';

/**
 * Saves to the start record, a file on the host that the start hook applies when Redis starts. Without a
 * hook, runs CONFIG REWRITE. If saving fails, the server still has its new role: the plan goes on, and the
 * outcome's detail says why.
 */
export async function persist(node: GroupNode, epoch: number): Promise<Outcome> {
  const hook = node.host?.startHook?.();
  if (hook === undefined) return rewriteConfig(node);
  const record = await currentRecord(node);
  if (record === undefined) return unknown(`${node.name} does not answer.`);
  const saved = await hook.save(record, epoch);
  if (saved === 'no hook') return rewriteConfig(node);
  if (saved.kind === 'done') return done;
  const why = `Its start record, which takes the file's place, was not stored: ${saved.message.replace(/\.?$/, '.')}`;
  return { kind: 'done', detail: { [unsavedDetail]: why, [skippedDetail]: 1 } };
}

async function currentRecord({ redis, startRecord }: GroupNode): Promise<StartRecord | undefined> {
  if (startRecord === undefined) return undefined;
  const view = await redis.observe();
  return view.state === 'answers' ? startRecord(view) : undefined;
}

/** Updates the start record once the resync guard is off. The controller may be leaving, with no further pass. */
export async function recordAfterRelease(node: GroupNode, epoch: number): Promise<Outcome> {
  const record = node.host?.recordStart && (await currentRecord(node));
  if (record !== undefined) await node.host?.recordStart?.(record, epoch);
  return done;
}

/** Runs CONFIG REWRITE, unless Redis might not start from the result. */
async function rewriteConfig(node: GroupNode): Promise<Outcome> {
  const config = await startupConfig(node);
  if (config !== undefined && config.kind !== 'done') return notPersisted(config);
  const hazard = config && rewriteHazard(config.value);
  if (hazard !== undefined) return { kind: 'done', detail: { [unsavedDetail]: hazard, [skippedDetail]: 1 } };
  const outcome = await inOrder([
    () => interruptFirstAof(node),
    () => wakeFence(node),
    () => node.redis.persistConfig(),
  ]);
  if (outcome.kind !== 'done') return notPersisted(outcome);
  return config?.value.mayInclude === false ? done : checkRoleAtStart(node);
}

/**
 * Turns off an AOF that is not complete yet, since Redis would start from it and ignore its RDB. The save cannot wait
 * for it, because it may hold a new role. A later pass begins the AOF again.
 */
async function interruptFirstAof({ redis, awaitsFirstAof }: GroupNode): Promise<Outcome> {
  if (awaitsFirstAof?.() !== true) return done;
  const view = await redis.observe();
  if (view.state !== 'answers') return unknown('Redis does not answer.');
  return view.configFile !== undefined && isAofUnfinished(view) ? redis.setConfig(aofOff) : done;
}

/** Turns a dormant write fence on until the next pass. Saved in its dormant form, it would be off after a restart. */
async function wakeFence({ redis, host }: GroupNode): Promise<Outcome> {
  // safeguard: saved-fence
  if (host === undefined) return done;
  const view = await redis.observe();
  if (view.state !== 'answers') return unknown('Redis does not answer.');
  return isDormant(view) ? redis.setConfig(awakeFence) : done;
}

function notPersisted(outcome: Failure): Outcome {
  if (outcome.kind !== 'refused') return outcome;
  const { CommandRefused, NotAuthorised, NoConfigFile } = RedisReason;
  const isErrorReply = [CommandRefused, NotAuthorised, NoConfigFile].some((one) => one === outcome.reason);
  const errno = errnoOfErrorReply(outcome.message);
  const unsaved = { [unsavedDetail]: outcome.message, ...(errno && { [errnoDetail]: errno }) };
  // safeguard: unsaved-role
  return isErrorReply ? { kind: 'done', detail: unsaved } : outcome;
}

/**
 * Checks whether the node would start with its new role. CONFIG REWRITE does not change included files, so a replicaof
 * in one of them brings the old role back. The outcome is `done` either way; its detail names such a file.
 */
async function checkRoleAtStart(node: GroupNode): Promise<Outcome> {
  if (node.host?.roleAtStart === undefined) return done;
  const view = await node.redis.observe();
  if (view.state !== 'answers' || view.configFile === undefined) return done;
  const start = await node.host.roleAtStart(view.configFile);
  if (start === undefined || start.file === view.configFile) return done;
  if (isItsRole(start.replicaOf, view)) return done;
  const directive = `replicaof ${start.replicaOf}`;
  return { kind: 'done', detail: { [unsavedDetail]: directive, [includedDetail]: start.file } };
}

/** What each host last reported about its config files. Used while the host is unreachable. */
const lastDeclared = new WeakMap<GroupNode, readonly Declaration[]>();

interface InspectedConfig extends StartupConfig {
  /** True if the host answered, and did not rule out `include` directives. */
  readonly mayInclude: boolean;
}

/**
 * Reads how Redis is configured at start, to decide whether CONFIG REWRITE is safe. Undefined for a node without files.
 */
export async function startupConfig(node: GroupNode): Promise<Reply<InspectedConfig> | undefined> {
  const reply = await node.loadedConfig?.();
  if (reply?.kind !== 'done') return reply;
  const loaded = reply.value;
  const start = loaded.file === undefined ? undefined : await node.host?.roleAtStart?.(loaded.file);
  if (start?.declared !== undefined) lastDeclared.set(node, start.declared);
  const mayInclude = start !== undefined && (start.declared?.some(({ kind }) => kind === 'include') ?? true);
  return { kind: 'done', value: { loaded, declared: lastDeclared.get(node), mayInclude } };
}
