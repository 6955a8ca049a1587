import {
  type Commit,
  commandEdits,
  commitText,
  gitOriginOf,
  type Origin,
  type SourceStatus,
  shortId,
} from '../../../crd/git-source.ts';
import { say } from '../../../reconcilers/facts/advice.ts';
import { type Target, understudy } from '../../../reconcilers/facts/operator-command.ts';
import { worded, wordingOf } from '../../../reconcilers/facts/wording.ts';
import { type Finding, Reason } from '../../../reconcilers/reasons.ts';
import type { StoredGroup } from '../../ports/store.ts';
import type { GitSource } from './git-options.ts';

/** The result of applying the branch's head. `rewritten`: a force-push has removed the applied commit, `lost`. */
export type Verdict =
  | {
      readonly kind: 'applied';
      readonly head: Commit;
      readonly groups: readonly string[];
      readonly warnings?: readonly string[];
    }
  | { readonly kind: 'invalid'; readonly head: Commit; readonly detail: string }
  | { readonly kind: 'rewritten'; readonly head: Commit; readonly lost: string };

interface Failure {
  readonly kind: 'failed';
  readonly detail: string;
}

export type SyncResult = Verdict | Failure;

export function syncFinding(result: Exclude<SyncResult, { kind: 'applied' }>, target: Target): Finding {
  const subject = 'git';
  switch (result.kind) {
    case 'invalid':
      return worded({
        reason: Reason.SourceInvalid,
        subject,
        fact: `Commit ${commitText(result.head)} was rejected, so nothing has changed.`,
        why: result.detail,
        step: say`Fix that, then run: ${understudy(target, 'sync')}`,
      });
    case 'rewritten':
      return worded({
        reason: Reason.SourceRewritten,
        subject,
        fact: `Commit ${commitText(result.head)} was rejected, because a force-push has removed the commit in force (${shortId(result.lost)}) from the branch.`,
        why: 'Nothing has changed.',
        step: say`To accept it, run: ${understudy(target, 'sync', '--force', '--commit', shortId(result.head.commit))}`,
      });
    case 'failed':
      return worded({
        reason: Reason.SourceStale,
        subject,
        fact: 'New commits cannot be taken from Git, so the spec stays as it is.',
        why: result.detail,
        step: say`To try again now, run: ${understudy(target, 'sync')}`,
      });
  }
}

export interface SourceState {
  readonly verdict?: Verdict | undefined;
  /** Set if the last sync failed. `count` is the number of consecutive failures. */
  readonly failure?: Failure & { readonly count: number };
}

const failuresUntilStale = 3;
const verdictReasons: readonly Reason[] = [
  Reason.SourceInvalid,
  Reason.SourceRewritten,
  Reason.SourceMissing,
];

/** Computes a group's `status.source`, and its findings about Git: rejected commits, failed fetches and drift. */
export function sourceReport(
  state: SourceState,
  stored: StoredGroup,
  source: GitSource,
): { source: SourceStatus; findings: Finding[] } {
  const findings = sourceFindings(state, stored, source);
  const origin = gitOriginOf(stored.group);
  if (origin === undefined) return { source: source.place, findings };
  return {
    source: sourceStatusOf(stored, origin, source),
    findings: [...findings, ...driftFindings(stored, origin)],
  };
}

/** Lists the findings of the last sync. Until a fetch succeeds, those in status are kept: a restart resolves none. */
function sourceFindings(
  { verdict, failure }: SourceState,
  stored: StoredGroup,
  source: GitSource,
): Finding[] {
  const isStale = failure !== undefined && failure.count >= failuresUntilStale;
  const carriedReasons =
    verdict !== undefined ? [] : [...verdictReasons, ...(isStale ? [] : [Reason.SourceStale])];
  const recorded = carriedReasons.flatMap((reason): Finding[] => {
    const found = stored.status.findings?.find((one) => one.reason === reason);
    return found === undefined ? [] : [worded({ reason, subject: found.subject, ...wordingOf(found) })];
  });
  return [
    ...(verdict === undefined ? [] : verdictFindings(verdict, stored, source)),
    ...recorded,
    ...(isStale ? [syncFinding(failure, stored)] : []),
  ];
}

function verdictFindings(verdict: Verdict, stored: StoredGroup, { place }: GitSource): Finding[] {
  if (verdict.kind !== 'applied') return [syncFinding(verdict, stored)];
  return verdict.groups.includes(stored.key) ? [] : [missingGroup(stored.key, place.path)];
}

export const missingGroup = (name: string, path = 'the top level'): Finding =>
  worded({
    reason: Reason.SourceMissing,
    subject: 'git',
    fact: `The repository has no group ${name} at ${path}, so the group keeps its last spec.`,
    step: 'Commit its file there, or correct --git-path.',
    more: 'To remove the group, use teardown.',
  });

function driftFindings(stored: StoredGroup, origin: Origin): Finding[] {
  const { committed } = origin;
  const undo = {
    primary: ['switchover', committed.primary],
    paused: [committed.paused ? 'pause' : 'resume'],
  };
  return (Object.keys(commandEdits(stored.group, origin)) as (keyof typeof undo)[]).map((field) =>
    worded({
      reason: Reason.DiffersFromGit,
      subject: `git/${field}`,
      fact: `spec.${field} is ${String(stored.group.spec[field])} by a command, but ${String(committed[field])} in Git.`,
      why:
        field === 'paused' && !committed.paused
          ? 'No commit ends this pause.'
          : 'That holds until a commit changes the field.',
      step: say`To return to Git's value, run: ${understudy(stored, ...undo[field])}`,
    }),
  );
}

function sourceStatusOf({ group }: StoredGroup, origin: Origin, { place }: GitSource): SourceStatus {
  const { commit, subject, author, file, blob, fixedBranch } = origin;
  const overrides = commandEdits(group, origin);
  return {
    ...(fixedBranch !== undefined && origin.url === place.url && { branch: fixedBranch }),
    ...place,
    commit,
    subject,
    author,
    file,
    blob,
    ...(Object.keys(overrides).length > 0 && { overrides }),
  };
}
