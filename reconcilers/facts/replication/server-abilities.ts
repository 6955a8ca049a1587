/** Compares versions, modules and commands, to decide whether a replica can apply everything that its primary sends. */
import type { ServerRecord } from '../../../crd/status/integrity-status.ts';
import type { ServerView } from '../observation.ts';
import { excerpt } from '../outside-text.ts';

type Abilities = ServerView | ServerRecord;

/** Keeps status small. A module that the record omits counts as missing, which at worst causes a full resync. */
const maxRecordedModules = 32;

export function serverOf(data: ServerView): ServerRecord | undefined {
  const { runId, version, modules, commands, evictsAsReplica, maxMemoryBytes } = data;
  if (version === undefined) return undefined;
  return {
    runId,
    version,
    ...(modules !== undefined && {
      modules: modules.slice(0, maxRecordedModules).map((name) => excerpt(name)),
    }),
    ...(commands !== undefined && { commands }),
    ...(evictsAsReplica === true && maxMemoryBytes !== undefined && { evicts: true }),
  };
}

/**
 * Parses 'Redis 7.2.4' as release 7.002 of Redis. The patch level is ignored, since it adds no command and no format.
 */
export function releaseOf(version = ''): { readonly server: string; readonly release: number } | undefined {
  const [, server, major, minor] = /^(\w+) (\d+)\.(\d+)/.exec(version) ?? [];
  return server === undefined ? undefined : { server, release: Number(major) + Number(minor) / 1000 };
}

/** Valkey branched off Redis 7.2. Each has added commands and formats of its own since. */
const lastCommonRelease = 7.002;

/** Whether `primary` may send commands or snapshots that the release of `replica` does not know. */
export function isOlder(replica: Abilities, primary: Abilities): boolean {
  const [own, other] = [releaseOf(replica.version), releaseOf(primary.version)];
  if (own === undefined || other === undefined) return false;
  return own.release < other.release || (own.server !== other.server && other.release > lastCommonRelease);
}

export function missingModules({ modules = [] }: Abilities, reference: Abilities | undefined): string[] {
  return (reference?.modules ?? []).filter((name) => !modules.includes(name));
}

/** Whether `replica` may fail to load a snapshot of `primary`. It would have dropped its own data by then. */
export const mayNotLoad = (replica: Abilities, primary: Abilities): boolean =>
  isOlder(replica, primary) || missingModules(replica, primary).length > 0;

/** Whether `rename-command` has left `replica` a lower COMMAND COUNT. The counts of different versions say nothing. */
export const lacksCommands = (replica: Abilities, primary: Abilities): boolean =>
  replica.version === primary.version &&
  (replica.commands ?? Number.POSITIVE_INFINITY) < (primary.commands ?? 0);

/** Whether `replica` could evict keys or reject writes. If so, its data counts as `Unverified` after it restarts. */
export const mayDropWrites = (replica: ServerRecord, primary: Abilities): boolean =>
  replica.evicts === true || mayNotLoad(replica, primary) || lacksCommands(replica, primary);

export const mayRunCommands = (view: ServerView, ...names: readonly string[]): boolean =>
  !names.some((name) => view.deniedCommands?.includes(name) || view.renamedCommands?.includes(name));

/** Whether a clean stop saves its data. */
export const isPersistent = ({ config }: ServerView): boolean =>
  config.save !== '' || config.appendonly !== 'no';

/** Whether a Redis with persistence may exit on SIGTERM without all its data on disk. A failed AOF does not hold it. */
export const mayExitUnsaved = ({ allSettings, isAofFailing }: ServerView): boolean =>
  isAofFailing === true || /nosave|force/.test(allSettings?.['shutdown-on-sigterm'] ?? '');
