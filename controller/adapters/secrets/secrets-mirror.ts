/** understudy-secrets.service: copies root's secrets to a folder that only the controller's sandbox can reach. */
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  watch,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { attempt, codeOf } from '../../ports/error-code.ts';
import { entryPoint, shippedFile } from '../../ports/shipped-files.ts';

/** The mirror is in memory, and no key or certificate bundle is larger. */
const maxBytes = 1024 * 1024;
/** Polling finds what inotify does not report: link targets, subfolders and a replaced folder. */
const pollMs = 1_000;
/** Lets a writer finish after it has truncated the file. */
const settleMs = 20;

/** Makes `target` a copy of `source`, following links. Returns the problems; an unreadable file keeps its last copy. */
export function syncMirror(source: string, target: string): string[] {
  // Never replaced, because it is mounted into the sandbox.
  mkdirSync(target, { recursive: true });
  return syncFolder(source, target, []);
}

function syncFolder(source: string, target: string, parents: readonly string[]): string[] {
  const exists = statSync(source, { throwIfNoEntry: false }) !== undefined;
  const realPath = exists ? realpathSync(source) : source;
  if (parents.includes(realPath)) return [`${source} links to a folder that contains it, and is skipped`];
  const names = new Set([...(exists ? readdirSync(source) : []), ...readdirSync(target)]);
  names.delete('.git');
  return [...names].flatMap((name) => {
    try {
      return syncEntry(join(source, name), join(target, name), [...parents, realPath]);
    } catch (cause) {
      return [`${join(source, name)} cannot be copied (${codeOf(cause)})`];
    }
  });
}

function syncEntry(source: string, target: string, parents: readonly string[]): string[] {
  const original = statSync(source, { throwIfNoEntry: false });
  const copy = lstatSync(target, { throwIfNoEntry: false });
  const remove = (): void => rmSync(target, { recursive: true, force: true });
  if (original?.isDirectory()) {
    if (copy?.isFile()) remove();
    mkdirSync(target, { recursive: true });
    return syncFolder(source, target, parents);
  }
  if (!original?.isFile() || original.size > maxBytes) {
    remove();
    return original?.isFile() ? [`${source} is larger than 1 MiB, and is skipped`] : [];
  }
  const content = readFileSync(source);
  if (copy?.isFile() && content.equals(readFileSync(target))) return [];
  if (copy?.isDirectory()) remove();
  const draft = `${target}.${process.pid}.tmp`;
  writeFileSync(draft, content);
  renameSync(draft, target);
  return [];
}

async function nextChange(folder: string): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  const done = new AbortController();
  const timer = setTimeout(resolve, pollMs);
  // The folder is missing, or inotify is exhausted. Polling covers both.
  attempt(() => watch(folder, { signal: done.signal }, resolve).on('error', () => undefined));
  await promise;
  clearTimeout(timer);
  done.abort();
  await delay(settleMs);
}

const perl = '/usr/bin/perl';
/** The numbers of the system calls inotify_init1 and inotify_add_watch. */
const inotifyCalls: Partial<Record<string, readonly string[]>> = { x64: ['294', '254'], arm64: ['26', '27'] };

/** Execs a Perl watcher, which needs far less memory and runs `--report` after a change. Returns if unavailable. */
function becomeWatcher(source: string, target: string): void {
  const calls = inotifyCalls[process.arch];
  const script = shippedFile('deploy/systemd/watch-secrets.pl');
  if (process.platform !== 'linux' || calls === undefined || ![perl, script].every(existsSync)) return;
  const pass = [
    process.execPath,
    ...process.execArgv,
    entryPoint('main'),
    'mirror-secrets',
    source,
    '--report',
  ];
  process.execve?.(perl, [perl, script, ...calls, source, target, ...pass], { ...process.env, LC_ALL: 'C' });
}

/**
 * Runs `mirror-secrets` until killed, and returns the exit code. --once syncs once; --report also prints the problems.
 */
export async function mirrorSecrets([source, mode]: readonly string[]): Promise<number> {
  const { RUNTIME_DIRECTORY: folder } = process.env;
  if (source === undefined || folder === undefined) {
    process.stderr.write('Only systemd runs this command: systemctl start understudy-secrets\n');
    return 2;
  }
  const target = join(folder, 'files');
  if (mode === '--once' || mode === '--report') {
    for (const problem of syncMirror(source, target))
      if (mode === '--report') process.stdout.write(`${problem}\n`);
    return 0;
  }
  mkdirSync(target, { recursive: true });
  becomeWatcher(source, target);
  for (let reported: readonly string[] = []; ;) {
    // Watch first, so that a change during the pass triggers another.
    const changed = nextChange(source);
    const problems = syncMirror(source, target);
    for (const problem of problems) if (!reported.includes(problem)) process.stderr.write(`${problem}\n`);
    reported = problems;
    await changed;
  }
}
