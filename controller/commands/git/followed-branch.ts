import { readFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Origin } from '../../../crd/git-source.ts';
import { writeDurably } from '../../adapters/files/durable-write.ts';
import { terminalText } from '../../ports/terminal-text.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

/** Stands for a checkout that is on no branch. Git allows no branch of this name. */
export const detached = 'HEAD';

export interface Remote {
  /** The commit at the head of each branch. */
  readonly tips: ReadonlyMap<string, string>;
  readonly defaultBranch: string | undefined;
}

/** Reads the output of `git ls-remote --symref`. */
export function parseRemote(listing: string): Remote {
  const tips = new Map(
    [...listing.matchAll(/^(\w+)\trefs\/heads\/(.+)$/gm)].map(([, id = '', name = '']) => [name, id]),
  );
  const named = /^ref: refs\/heads\/(.+)\tHEAD$/m.exec(listing)?.[1];
  const head = /^(\w+)\tHEAD$/m.exec(listing)?.[1];
  if (named !== undefined || head === undefined) return { tips, defaultBranch: named };
  return { tips: tips.set(detached, head), defaultBranch: detached };
}

/** The last fetch: the branch that it took, that branch's head, and the names of all branches. */
const lastFetch = z.object({
  url: z.string(),
  branch: z.string(),
  commit: z.string().optional(),
  names: z.array(z.string()),
});

type LastFetch = z.infer<typeof lastFetch>;

/**
 * Chooses the branch to follow without --git-branch: the default branch of the first fetch, even after a
 * rename. `file` remembers it, but the stored groups (`inForce`) win, since another controller may have led.
 * Throws UnderstudyError.
 */
export async function followedBranch(
  remote: Remote,
  {
    url,
    file,
    inForce,
  }: { readonly url: string; readonly file: string; readonly inForce: readonly Origin[] },
): Promise<string> {
  const saved = await readFile(file, 'utf8')
    .then((text) => lastFetch.parse(JSON.parse(text)))
    .catch(() => undefined);
  const own = saved?.url === url ? saved : undefined;
  const storedFetches = inForce.flatMap(({ fixedBranch: branch, ...origin }): LastFetch[] =>
    origin.url === url && branch !== undefined ? [{ url, branch, commit: origin.commit, names: [] }] : [],
  );
  const surviving = [...storedFetches, ...(own ? [own] : [])].find(({ branch }) => remote.tips.has(branch));
  const last = own ?? storedFetches[0];
  const branch = surviving?.branch ?? (last === undefined ? firstBranch(remote) : guessRename(remote, last));
  const next = { url, branch, commit: remote.tips.get(branch), names: [...remote.tips.keys()] };
  if (!isDeepStrictEqual(next, own)) await writeDurably(file, JSON.stringify(next));
  return branch;
}

function firstBranch({ tips, defaultBranch }: Remote): string {
  if (defaultBranch === undefined || !tips.has(defaultBranch))
    throw new UnderstudyError(
      'StoreUnavailable',
      "The repository's default branch has no commit. Push that branch, or name another with --git-branch.",
    );
  if (defaultBranch !== detached) return defaultBranch;
  const [only, other] = [...tips].filter(([name, id]) => name !== detached && id === tips.get(detached));
  return only !== undefined && other === undefined ? only[0] : detached;
}

/**
 * Guesses a branch's new name, which Git does not publish. Needs two of three clues: new, same head, default branch.
 */
function guessRename({ tips, defaultBranch }: Remote, last: LastFetch): string {
  const oldNames = new Set(last.names);
  const withClues = (count: number): string[] =>
    [...tips].flatMap(([name, id]) => {
      const clues = [!oldNames.has(name), id === last.commit, name === defaultBranch];
      return name !== detached && clues.filter(Boolean).length === count ? name : [];
    });
  // A single clue is too ambiguous.
  const [only, other] = withClues(3).length > 0 ? withClues(3) : withClues(2);
  if (only !== undefined && other === undefined && last.branch !== detached) return only;
  const followed = last.branch === detached ? 'detached HEAD' : `branch ${terminalText(last.branch)}`;
  throw new UnderstudyError(
    'StoreUnavailable',
    `The ${followed} that the controller follows is gone, and no branch is clearly its successor. Restore it, or name another with --git-branch.`,
  );
}
