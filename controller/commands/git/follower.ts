import { setTimeout as delay } from 'node:timers/promises';
import PQueue from 'p-queue';
import { type Commit, commitText, gitOriginOf, type Origin } from '../../../crd/git-source.ts';
import type { Task } from '../../../crd/requests/task-request.ts';
import { withoutRemoved } from '../../../reconcilers/facts/members.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { Log } from '../../adapters/log/log.ts';
import type { SpecSource, StoredGroup } from '../../ports/store.ts';
import { terminalText } from '../../ports/terminal-text.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { applyCommit, lostCommit, type StoredGroups } from './apply-commit.ts';
import { type CommittedGroup, groupsOfCommit, ignoredInCommit, UnsignedCommit } from './commit-groups.ts';
import type { Destination } from './destinations.ts';
import type { GitSource } from './git-options.ts';
import { type Head, Repository } from './repository.ts';
import {
  type SourceState,
  type SyncResult,
  sourceReport,
  syncFinding,
  type Verdict,
} from './source-findings.ts';

interface FollowerOptions {
  readonly destination: Destination;
  readonly stateDir: string;
  readonly log: Pick<Log, 'write' | 'masker'>;
  /** Of several controllers, only the leader fetches. */
  readonly isLeading?: () => boolean;
}

type SyncRequest = Pick<Task, 'commit' | 'force'>;

/** After a failure, the next fetch comes at least this soon (s). */
const retrySeconds = 60;
/** The retry interval (s) while there is no group, since `sync` needs a group to carry its request. */
const firstRetrySeconds = 5;

const isRejection = (cause: unknown): cause is UnderstudyError =>
  cause instanceof UnderstudyError && cause.code === 'GroupInvalid';

/**
 * The commits that the stored groups came from. A deleted group's is outdated, so it counts only if all are deleted.
 */
function originsOf(inForce: StoredGroups): Origin[] {
  const all = [...inForce.values()].filter(({ group }) => gitOriginOf(group) !== undefined);
  const current = all.filter(
    ({ status }) => !status.findings?.some(({ reason }) => reason === Reason.SourceMissing),
  );
  return (current.length > 0 ? current : all).flatMap(({ group }) => gitOriginOf(group) ?? []);
}

function branchWarnings({ fixedBranch, otherDefault }: Head, inForce: StoredGroups): string[] {
  const previousBranch = originsOf(inForce).find((origin) => origin.fixedBranch !== fixedBranch)?.fixedBranch;
  return [
    fixedBranch &&
      previousBranch &&
      `The branch ${previousBranch} is gone, and the controller follows ${fixedBranch} as its new name.`,
    otherDefault &&
      `The controller follows ${fixedBranch}, although the repository's default branch is now ${otherDefault}.`,
  ].flatMap((fact) => (fact ? terminalText(`${fact} To change that, use --git-branch.`) : []));
}

interface CommitContent {
  readonly groups: readonly CommittedGroup[];
  readonly warnings: readonly string[];
}

/** Polls a Git branch, and stores the groups of its newest valid commit. The reconcile loop never waits for it. */
export class GitFollower implements SpecSource {
  readonly #options: FollowerOptions;
  readonly #repository: Repository;
  readonly #syncs = new PQueue({ concurrency: 1 });
  readonly #stopping = new AbortController();
  #state: SourceState = {};
  #parsed: { readonly key: string; readonly content: Promise<CommitContent> } | undefined;
  #loggedLines: readonly string[] = [];
  #hasRepackFailed = false;

  constructor(source: GitSource, options: FollowerOptions) {
    this.#options = options;
    this.#repository = new Repository(source, {
      stateDir: options.stateDir,
      runtimeDir: process.env.RUNTIME_DIRECTORY,
      masker: options.log.masker,
      signal: this.#stopping.signal,
    });
  }

  /** Fetches at the interval until `stop`. Call it once the store has read its groups. */
  async run(): Promise<void> {
    const [{ signal }, { gitInterval }] = [this.#stopping, this.#repository.source];
    for (let dueAt = 0; !signal.aborted; await delay(1_000, undefined, { signal }).catch(() => undefined)) {
      if (this.#options.isLeading?.() === false) [this.#state, dueAt] = [{}, 0];
      else if (performance.now() >= dueAt) {
        const startedAt = performance.now();
        const { kind } = await this.sync({});
        const hasGroup = this.#options.destination.store.keys().length > 0;
        const retry = kind === 'failed' ? retrySeconds : gitInterval;
        dueAt = startedAt + 1000 * Math.min(gitInterval, hasGroup ? retry : firstRetrySeconds);
      }
    }
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#syncs.onIdle();
  }

  report(stored: StoredGroup): ReturnType<SpecSource['report']> {
    return sourceReport(this.#state, stored, this.#repository.source);
  }

  /** Fetches the branch and applies its head. Rejects only if the branch lacks the requested commit. */
  sync(request: SyncRequest): Promise<SyncResult> {
    return this.#syncs.add(async () => {
      let result = await this.#attempt(request);
      // Check the clone at the first failure or apparent force-push: a damaged one may seem to lack the applied commit.
      const mayBeDamaged =
        result.kind === 'failed'
          ? this.#state.failure === undefined
          : result.kind === 'rewritten' && this.#state.verdict?.kind !== 'rewritten';
      if (mayBeDamaged && (await this.#repository.discardIfDamaged().catch(() => false)))
        result = await this.#attempt(request);
      if (!this.#stopping.signal.aborted) this.#note(result);
      if (result.kind !== 'failed') void this.#repack();
      return result;
    });
  }

  async #repack(): Promise<void> {
    const detail = await this.#repository.tidy();
    if (detail !== undefined && !this.#hasRepackFailed) this.#options.log.write('warn', 'git', { detail });
    this.#hasRepackFailed = detail !== undefined;
  }

  async #attempt({ commit, force = false }: SyncRequest): Promise<SyncResult> {
    const { store } = this.#options.destination;
    // Read the store before the fetch, so that no stored commit can be newer than the fetched head.
    const inForce = new Map(
      store
        .keys()
        .flatMap((key) => store.get(key) ?? [])
        .map((one) => [one.key, { ...one, group: withoutRemoved(one.group) }]),
    );
    let head: Head;
    try {
      head = await this.#repository.fetch(originsOf(inForce));
      if (commit === undefined || (await this.#repository.contains(head.commit, commit)))
        return await this.#apply(head, inForce, force);
    } catch (cause) {
      return { kind: 'failed', detail: (cause as Error).message };
    }
    throw new UnderstudyError(
      'TaskFailed',
      `The branch that the controller follows has no commit ${commit}: its head is ${commitText(head)}. Push or merge the commit first.`,
    );
  }

  async #apply(fetched: Head, inForce: StoredGroups, force: boolean): Promise<Verdict> {
    const head: Commit = { commit: fetched.commit, subject: fetched.subject, author: fetched.author };
    try {
      const { groups, warnings } = await this.#contentOf(fetched);
      const lost = force ? undefined : await lostCommit(this.#repository, groups, inForce);
      if (lost !== undefined) return { kind: 'rewritten', head, lost };
      await applyCommit(this.#options.destination, groups, inForce);
      return {
        kind: 'applied',
        head,
        groups: groups.map(({ group }) => group.metadata.name),
        warnings: [
          ...branchWarnings(fetched, inForce),
          ...groups.flatMap((one) => one.warnings ?? []),
          ...warnings,
        ],
      };
    } catch (cause) {
      if (!isRejection(cause)) throw cause;
      return { kind: 'invalid', head, detail: cause.message };
    }
  }

  /** Parses a commit's files. Caches a rejection too, except for a signature: the trusted signers may change. */
  #contentOf(head: Head): Promise<CommitContent> {
    const key = `${head.commit} ${head.fixedBranch}`;
    const read = async (): Promise<CommitContent> => ({
      groups: await groupsOfCommit(this.#repository, head),
      warnings: (await ignoredInCommit(this.#repository, head.commit)).map(({ message }) => message),
    });
    if (this.#parsed?.key !== key) this.#parsed = { key, content: read() };
    return this.#parsed.content.catch((cause: unknown) => {
      if (!isRejection(cause) || cause instanceof UnsignedCommit) this.#parsed = undefined;
      throw cause;
    });
  }

  #note(result: SyncResult): void {
    if (result.kind === 'failed') {
      const { failure: last = { ...result, count: 0 } } = this.#state;
      // Ignore durations and temporary names in Git's errors, because each new message would cost a status write.
      const [before, now] = [last, result].map(({ detail }) => detail.replace(/\w*[\d_]\w*/g, ''));
      this.#state = {
        ...this.#state,
        failure: { ...(before === now ? last : result), count: last.count + 1 },
      };
    } else this.#state = { verdict: result };
    this.#log(this.#state.failure ?? result);
  }

  /** Logs what is new in a result. Before the first good commit, no group has a status that could show it. */
  #log(result: SyncResult): void {
    const detail =
      result.kind === 'applied'
        ? `Commit ${commitText(result.head)} is accepted. Its groups: ${result.groups.join(', ') || 'none. Check --git-path'}.`
        : syncFinding(result, {}).message;
    const isGood = result.kind === 'applied' && result.groups.length > 0;
    const lines = [detail, ...((result.kind === 'applied' && result.warnings) || [])];
    for (const line of lines.filter((one) => !this.#loggedLines.includes(one)))
      this.#options.log.write(isGood && line === detail ? 'info' : 'warn', 'git', { detail: line });
    this.#loggedLines = lines;
  }
}
