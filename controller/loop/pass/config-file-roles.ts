import type { NodeObservation, RedisView, ServerView } from '../../../reconcilers/facts/observation.ts';
import { type GuardView, guardUserPrefix } from '../../../reconcilers/facts/replication/resync-guard.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { RoleAtStart } from '../../ports/host.ts';
import { Jobs, type Lifetime } from './pollers/jobs.ts';

const configPollMs = 60_000;

/**
 * Reads each node's redis.conf through its host, in the background, to learn the role in which Redis would
 * restart. That role can be wrong: a person may have changed roles while no controller ran, or Ansible may
 * have put an older file back. The same read serves `SavedAdmissions`.
 */
export class ConfigFileRoles {
  readonly #admissions: SavedAdmissions;
  readonly #readings: Jobs<Pick<NodeObservation, 'startsAs'>>;

  constructor(lifetime: Lifetime) {
    this.#readings = new Jobs(lifetime);
    this.#admissions = new SavedAdmissions(lifetime);
  }

  /** Returns the fields to add to the node's observation, and starts the next read if it is due. */
  take(
    node: GroupNode,
    { redis }: Pick<NodeObservation, 'redis'>,
  ): Partial<Pick<NodeObservation, 'startsAs' | 'redis'>> {
    const { name, host } = node;
    const job = this.#readings.of(name);
    const answer = job.collect();
    const file = redis.state === 'answers' ? redis.configFile : undefined;
    // Set only if a read starts in this call: `every` runs its work at once, up to the first `await`.
    let reading: ConfigRead;
    if (file !== undefined && host?.roleAtStart !== undefined)
      job.every(configPollMs, async () => {
        reading = host.roleAtStart?.(file);
        const start = await reading;
        return start && { startsAs: start.replicaOf };
      });
    const view = this.#admissions.take(node, redis, reading);
    return { ...answer, ...(view !== redis && { redis: view }) };
  }
}

/**
 * How often (ms) the ACL file is read if Redis counts its ACL SAVE calls, which reveals most changes without a read.
 */
const slowPollMs = 60_000;
/**
 * How often (ms) the files are read on Redis 6.2, which lacks that count (`hidesSaves`), and while one admits
 * a replica.
 */
const fastPollMs = 5_000;

type ConfigRead = Promise<RoleAtStart | undefined> | undefined;

type AdmittingFiles = NonNullable<GuardView['admittingFiles']>;

interface AdmissionCheck {
  readonly found: AdmittingFiles;
  /** No observation has included this result yet. */
  isNew: boolean;
}

/**
 * The resync guard admits a replica by enabling its ACL user, in memory only. This finds files in which such a user was
 * saved as enabled, so that its replica could resync unchecked after a restart (docs/design/resync-guard.md).
 */
class SavedAdmissions {
  readonly #checks: Jobs<AdmissionCheck>;

  constructor(lifetime: Lifetime) {
    this.#checks = new Jobs(lifetime);
  }

  /**
   * Adds the last check's result as `guard.admittingFiles`, and starts a check if due. `reading`: a read that
   * just began.
   */
  take(node: GroupNode, view: RedisView, reading: ConfigRead): RedisView {
    if (view.state !== 'answers' || view.guard === undefined || node.host === undefined) return view;
    const { guard, runId, configFile } = view;
    // Drop the check while the guard is off, or while a save is due: the files will be rewritten, so a result
    // would be stale.
    if (!guard.isOn || guard.needsSave === true) {
      this.#checks.cancel(node.name);
      return view;
    }
    const job = this.#checks.of(node.name, runId);
    const check: AdmissionCheck = job.result ?? { found: 'pending', isNew: false };
    const { found, isNew } = check;
    check.isNew = false;
    const admitting = typeof found === 'string' ? [] : found;
    // Have the planner rewrite redis.conf with the users off, once per result. This check only reports other
    // files, as ResyncGuardBypassed: overwriting them could destroy edits that Redis has not loaded yet.
    const needsSave = isNew && admitting.some((file) => file === configFile);
    const pollsFast = guard.hidesSaves === true || admitting.length > 0;
    // Without an ACL file the users are in redis.conf, so share its read: the check is due only if one has just begun.
    const withConfigMs = reading === undefined ? Number.POSITIVE_INFINITY : 0;
    const routineMs = guard.aclFile === undefined ? withConfigMs : slowPollMs;
    job.every(pollsFast ? Math.min(fastPollMs, routineMs) : routineMs, async () => {
      const answer = await admittingFiles(node, view, reading);
      if (answer !== undefined) return { found: answer, isNew: true };
      // The host is unreachable, perhaps only for a moment: keep the last result.
      return job.result ?? { found: 'unreadable', isNew: false };
    });
    // Add nothing if no file admits a replica. Unreadable files matter only on Redis 6.2, where nothing else
    // reveals a save.
    if (found.length === 0 || (found === 'unreadable' && guard.hidesSaves !== true)) return view;
    return { ...view, guard: { ...guard, admittingFiles: found, ...(needsSave && { needsSave }) } };
  }
}

/** Returns the paths of the files that enable a guard user, or undefined if the host did not answer. */
async function admittingFiles(
  { host }: GroupNode,
  { configFile, guard }: ServerView,
  reading: ConfigRead,
): Promise<AdmittingFiles | undefined> {
  // Redis keeps its users in only one of the two files.
  const file = guard?.aclFile ?? configFile;
  if (file === undefined) return [];
  if (!file.startsWith('/')) return 'unreadable';
  const shared = file === configFile ? reading : undefined;
  const declared = (await (shared ?? host?.roleAtStart?.(file)))?.declared;
  if (declared === undefined) return undefined;
  const users = declared.filter(({ name }) => name.startsWith(guardUserPrefix));
  // A list that does not say whether the guard users are enabled proves nothing.
  if (users.length > 0 && users.every(({ kind }) => kind === 'user')) return 'unreadable';
  return [...new Set(users.filter(({ kind }) => kind === 'enabled').map(({ place }) => place))];
}
