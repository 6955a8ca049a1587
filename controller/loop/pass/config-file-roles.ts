import type { NodeObservation, RedisView, ServerView } from '../../../reconcilers/facts/observation.ts';
import { type GuardView, guardUserPrefix } from '../../../reconcilers/facts/replication/resync-guard.ts';
import { isOfEarlierRelease } from '../../../reconcilers/plan/settings/imposed-keepalive.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { RoleAtStart } from '../../ports/host.ts';
import { Jobs, type Lifetime } from './pollers/jobs.ts';

/** How often (ms) each host is asked. */
const pollMs = 60_000;

/**
 * Asks the hosts which roles their Redis servers would have after a restart. A person may have changed roles while no
 * controller ran, and tools such as Ansible put an older redis.conf back. No probe waits for the answer: the next one
 * includes it. The same answer shows which replicas the files admit.
 */
export class ConfigFileRoles {
  readonly #admissions: SavedAdmissions;
  readonly #readings: Jobs<Pick<NodeObservation, 'startsAs'>>;
  readonly #keepalives = new Map<string, string | undefined>();

  constructor(lifetime: Lifetime) {
    this.#readings = new Jobs(lifetime);
    this.#admissions = new SavedAdmissions(lifetime);
  }

  /** What the node's host has answered since the last probe. Asks again when it is time. */
  take(
    node: GroupNode,
    { redis }: Pick<NodeObservation, 'redis'>,
  ): Partial<Pick<NodeObservation, 'startsAs' | 'ownKeepalive' | 'redis'>> {
    const { name, host } = node;
    const job = this.#readings.of(name);
    const answer = job.collect();
    const file = redis.state === 'answers' ? redis.configFile : undefined;
    let reading: Reading;
    if (file !== undefined && host?.roleAtStart !== undefined)
      job.every(pollMs, async () => {
        if (!this.#keepalives.has(name)) this.#keepalives.set(name, 'pending');
        reading = host.roleAtStart?.(file);
        const start = await reading;
        this.#keepalives.set(name, start?.keepalive);
        return start && { startsAs: start.replicaOf };
      });
    const hasOldConfig = redis.state === 'answers' && isOfEarlierRelease(redis.config);
    const ownKeepalive = hasOldConfig ? this.#keepalives.get(name) : undefined;
    const view = this.#admissions.take(node, redis, reading);
    return { ...answer, ...(ownKeepalive && { ownKeepalive }), ...(view !== redis && { redis: view }) };
  }
}

/** How often (ms) an ACL file is read where Redis counts saves, and so shows most changes itself. */
const slowPollMs = 60_000;
/** How often (ms) the files are read on Redis 6.2, and while one admits a replica. */
const fastPollMs = 5_000;

type Reading = Promise<RoleAtStart | undefined> | undefined;

type AdmittingFiles = NonNullable<GuardView['admittingFiles']>;

interface Check {
  readonly found: AdmittingFiles;
  /** No probe has carried this answer yet. */
  isNew: boolean;
}

/** Asks the hosts whether a file enables a resync guard user. No probe waits for the answer: later ones include it. */
class SavedAdmissions {
  readonly #checks: Jobs<Check>;

  constructor(lifetime: Lifetime) {
    this.#checks = new Jobs(lifetime);
  }

  /** The view with the host's last answer. Asks again when it is time. `reading`: the host is reading redis.conf anyway. */
  take(node: GroupNode, view: RedisView, reading: Reading): RedisView {
    if (view.state !== 'answers' || view.guard === undefined || node.host === undefined) return view;
    const { guard, runId, configFile } = view;
    // The files are about to be written, which outdates any answer.
    if (!guard.isOn || guard.needsSave === true) {
      this.#checks.cancel(node.name);
      return view;
    }
    const job = this.#checks.of(node.name, runId);
    const check: Check = job.result ?? { found: 'pending', isNew: false };
    const { found, isNew } = check;
    check.isNew = false;
    const admitting = typeof found === 'string' ? [] : found;
    // Other files are not overwritten on this evidence: they may have edits that Redis has not loaded yet.
    const needsSave = isNew && admitting.some((file) => file === configFile);
    const pollsFast = guard.hidesSaves === true || admitting.length > 0;
    const withConfigMs = reading === undefined ? Number.POSITIVE_INFINITY : 0;
    const routineMs = guard.aclFile === undefined ? withConfigMs : slowPollMs;
    job.every(pollsFast ? Math.min(fastPollMs, routineMs) : routineMs, async () => {
      const answer = await admittingFiles(node, view, reading);
      if (answer !== undefined) return { found: answer, isNew: true };
      // A host that is unreachable for a moment does not change the verdict.
      return job.result ?? { found: 'unreadable', isNew: false };
    });
    // Where Redis counts saves, unreadable files change no verdict.
    if (found.length === 0 || (found === 'unreadable' && guard.hidesSaves !== true)) return view;
    return { ...view, guard: { ...guard, admittingFiles: found, ...(needsSave && { needsSave }) } };
  }
}

/** undefined: the host has not answered. */
async function admittingFiles(
  { host }: GroupNode,
  { configFile, guard }: ServerView,
  reading: Reading,
): Promise<AdmittingFiles | undefined> {
  // Redis keeps its users in only one of the two files.
  const file = guard?.aclFile ?? configFile;
  if (file === undefined) return [];
  if (!file.startsWith('/')) return 'unreadable';
  const shared = file === configFile ? reading : undefined;
  const declared = (await (shared ?? host?.roleAtStart?.(file)))?.declared;
  if (declared === undefined) return undefined;
  const users = declared.filter(({ name }) => name.startsWith(guardUserPrefix));
  if (users.length > 0 && users.every(({ kind }) => kind === 'user')) return 'unreadable';
  return [...new Set(users.filter(({ kind }) => kind === 'enabled').map(({ place }) => place))];
}
