import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../../support/repository.ts';
import { run } from '../../lab/command.ts';

const extract = `git -C "$1" cat-file -e "$2" || { echo "this clone lacks $2: run git fetch --unshallow" >&2; exit 1; }
  draft=$3.$$
  mkdir -p "$draft"
  git -C "$1" archive "$2" | tar -xC "$draft"
  # npm leaves out a bundled dependency if its prefix leads through a link.
  sh "$(realpath "$draft")/deploy/bootstrap.sh"
  # Another stage of the gate may have been faster.
  mv -T "$draft" "$3" || { [ -d "$3" ] && rm -rf "$draft"; }`;

/** A released commit with its dependencies, cached inside the repository so that the lab's hosts see it. */
export async function releaseCheckout(commit: string): Promise<string> {
  const folder = join(repository, '.cache/releases', commit);
  if (!existsSync(folder)) await run(['sh', '-ec', extract, 'sh', repository, commit, folder]);
  return folder;
}
