// Records what a release writes. Run it once for each release, oldest first, on an idle machine, and commit the result.
// Only this script needs the Git history. The release runs with the dependencies of this checkout.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, symlink } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { Command, Option } from 'commander';
import { repository, sourceIn } from '../docs/reference/extract/source-tree.ts';
import { recordDatabase } from './record-database.ts';
import { recordGroups } from './record-groups.ts';
import { recordGuard } from './record-guard.ts';
import { recordNode } from './record-node.ts';
import { recordRequests, recordStateDirectory } from './record-state.ts';
import { releaseFile } from './releases.ts';
import { recordBookkeeping } from './stored/record-bookkeeping.ts';
import { recordFenceOrder } from './stored/record-fence-order.ts';
import { recordGit } from './stored/record-git.ts';
import { recordJournal } from './stored/record-journal.ts';
import { recordParts } from './stored/record-parts.ts';
import { recordRepair } from './stored/record-repair.ts';
import { recordSnapshots } from './stored/record-snapshots.ts';
import { recordStart } from './stored/record-start.ts';

const git = (...args: readonly string[]): string =>
  execFileSync('git', args, { cwd: repository, encoding: 'utf8' }).trim();

/** Each format, with a source file that shows whether a release has it. */
const formats = [
  ['a node', 'controller/adapters/hosts/ssh', recordNode],
  ['status files and backups', 'controller/adapters/stores/file', recordGroups],
  ['the state directory', 'controller/adapters/stores/file/state-dir.ts', recordStateDirectory],
  ['requests', 'controller/adapters/stores/file/request-files.ts', recordRequests],
  ['guard users', 'controller/adapters/redis/guard', recordGuard],
  ['the database', 'controller/adapters/stores/postgres', recordDatabase],
  ['start records', 'deploy/node/start', recordStart],
  ['the ledger, repairs and events', 'crd/spec/repair-spec.ts', recordRepair],
  ['Git state', 'controller/commands/git', recordGit],
  ['the assignment and the journal', 'deploy/node/start/journal.sh', recordJournal],
  ['stored snapshots', 'controller/loop/connect/connect-snapshots.ts', recordSnapshots],
  ['a backup in two parts', 'controller/adapters/backup/join-parts.ts', recordParts],
  ['a fence order', 'crd/status/power-fence-status.ts', recordFenceOrder],
  ['bookkeeping', 'crd/status/internal-status.ts', recordBookkeeping],
] as const;

async function assertAnonymous(release: string): Promise<void> {
  const traces = [`${tmpdir()}/understudy`, repository, 'PRIVATE KEY'];
  for (const entry of await readdir(releaseFile(release), { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath, entry.name);
    const content = path.endsWith('.gz') ? gunzipSync(await readFile(path)) : await readFile(path);
    // A short host name also occurs inside other words, and by chance in the archived scripts.
    const words = path.endsWith('.gz') ? [] : String(content).split(/[^A-Za-z0-9.-]+/);
    const namesHost = words.includes(hostname());
    const trace = namesHost ? hostname() : traces.find((text) => content.includes(text));
    if (trace !== undefined) throw new Error(`${path} contains "${trace}". Do not commit it.`);
  }
}

async function record(commit: string, { only }: { only?: readonly string[] }): Promise<void> {
  const release = git('rev-parse', '--verify', '--short=7', `${commit}^{commit}`);
  const root = await mkdtemp(join(tmpdir(), 'understudy-release-'));
  try {
    git('archive', '--output', join(root, 'release.tar'), release);
    execFileSync('tar', ['-xf', 'release.tar'], { cwd: root });
    await symlink(join(repository, 'node_modules'), join(root, 'node_modules'));
    process.env.NODE_COMPILE_CACHE = join(root, '.cache');
    if (only === undefined) await rm(releaseFile(release), { recursive: true, force: true });
    await mkdir(releaseFile(release), { recursive: true });

    await cp(join(root, 'crd/examples'), releaseFile(release, 'examples'), { recursive: true });
    for (const [name, source, recordFormat] of formats) {
      if (only?.includes(name) === false) continue;
      const isPresent = existsSync(sourceIn(root, source));
      console.error(`${release}: ${isPresent ? 'recording' : 'predates'} ${name}`);
      if (isPresent) await recordFormat(root, release);
    }
    await assertAnonymous(release);
  } finally {
    await rm(root, { recursive: true, maxRetries: 5 });
  }
}

await new Command('record.ts')
  .argument('<commit>', 'the released commit or tag')
  .addOption(
    new Option('--only <format...>', 'add these to an existing recording').choices(
      formats.map(([name]) => name),
    ),
  )
  .action(record)
  .parseAsync();
