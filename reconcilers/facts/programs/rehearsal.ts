import { withFields } from '../../fields.ts';
import type { CheckView, RehearsalView } from '../observation.ts';

/** Tolerance (ms) for a host's times, since its clock is read over the network. */
export const clockErrorMs = 5_000;

/** It leaves out the check's output, which may hold a secret and must not reach status. */
interface CheckMemory {
  readonly state: Exclude<CheckView['state'], 'running'>;
  readonly endedAt?: number;
  /** When the first of the runs that have failed in a row ended (ms). */
  readonly failingSince?: number;
}

export interface FileMemory {
  readonly digest: string | null;
  /** Since when (ms) the file is known to have had this digest. */
  readonly since: number;
  /** The digests that it had before, the latest first. */
  readonly former?: readonly (string | null)[];
}

const maxFormerDigests = 8;

/**
 * The results of a node's rehearsals, which test if programs could run there: `check` units and hashes of `sameFiles`.
 */
export interface RehearsalMemory {
  readonly checks: Readonly<Record<string, CheckMemory>>;
  readonly files: Readonly<Record<string, FileMemory>>;
  /** When one of the files was seen to change (ms). */
  readonly changedAt?: number | undefined;
  /** Why the host could not be asked. */
  readonly problem?: string | undefined;
}

/** The version (joined hashes) of `sameFiles` that a warm program has loaded, or would load if it started now. */
export interface LoadedCode {
  readonly files: string;
  /** Since when (ms) it has had that version. */
  readonly since: number;
  /** The process that has loaded it; undefined: none runs. */
  readonly instance?: string;
  /** The files have not been hashed since that process began, so it may have loaded a newer version. */
  readonly isUnconfirmed?: true;
}

const noRehearsals: RehearsalMemory = { checks: {}, files: {} };

/** Merges a host's report into memory. While a check is running, its previous result is kept. */
export function rehearsalAfter(
  before: RehearsalMemory | undefined,
  view: RehearsalView | undefined,
  now: number,
): RehearsalMemory | undefined {
  if (view === undefined) return before;
  const { checks, files } = before ?? noRehearsals;
  if ('problem' in view) return { ...(before ?? noRehearsals), problem: view.problem };
  const fileEntries = Object.entries(view.files).map(([path, digest]): [string, FileMemory] => {
    const known = files[path];
    if (known === undefined || known.digest === digest) return [path, known ?? { digest, since: now }];
    const former = [known.digest, ...(known.former ?? [])].slice(0, maxFormerDigests);
    return [path, { digest, since: now, former }];
  });
  const hasChanged = fileEntries.some(([path, { since }]) => since === now && files[path] !== undefined);
  return {
    checks: Object.fromEntries(
      view.checks.flatMap((check) => {
        const after = checkAfter(checks[check.unit], check, now);
        return after === undefined ? [] : [[check.unit, after]];
      }),
    ),
    files: Object.fromEntries(fileEntries),
    changedAt: hasChanged ? now : before?.changedAt,
  };
}

function checkAfter(
  before: CheckMemory | undefined,
  { state, endedSeconds }: CheckView,
  now: number,
): CheckMemory | undefined {
  if (state === 'running') return before;
  const endedAt = endedSeconds === undefined ? undefined : now - endedSeconds * 1000;
  const failingSince = state === 'failed' ? (before?.failingSince ?? endedAt) : undefined;
  return withFields<CheckMemory>({ state }, { endedAt, failingSince });
}
