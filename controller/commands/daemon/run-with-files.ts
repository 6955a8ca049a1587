import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { formatProblem } from '../../../crd/parse.ts';
import { heartbeatsFrom } from '../../adapters/heartbeats/read-heartbeat.ts';
import { Notifier } from '../../adapters/notify/notifier.ts';
import { FileSecrets } from '../../adapters/secrets/file-secrets.ts';
import { passwordFindings } from '../../adapters/secrets/redis-secrets.ts';
import { sweepSecrets } from '../../adapters/secrets/sweep-secrets.ts';
import { type ClaimedPath, claimPath } from '../../adapters/stores/file/exclusive.ts';
import { FileStore, skippedFileFindings } from '../../adapters/stores/file/file-store.ts';
import { KeptText } from '../../adapters/stores/file/group-file.ts';
import { readGroupFile } from '../../adapters/stores/file/group-text.ts';
import { gitFolder, localFile } from '../../adapters/stores/file/options-for-file.ts';
import { pruneTemporaryState } from '../../adapters/stores/file/state-dir.ts';
import { stateDiskFindings } from '../../adapters/stores/file/state-disk.ts';
import { monotonicClock } from '../../adapters/time/monotonic-clock.ts';
import { commandTimeoutMs, connectGroups, controllerPrefix } from '../../loop/connect/connect-group.ts';
import { Controller } from '../../loop/pass/controller.ts';
import { codeOf } from '../../ports/error-code.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { Directory } from '../../serve/clients/directory.ts';
import { fileAdvice } from '../../serve/render/controller-advice.ts';
import { documentsIn } from '../../serve/render/group-view.ts';
import { EventLog } from '../../serve/telemetry/event-log.ts';
import { pathError } from '../access/file/missing-group.ts';
import { checkGitOptions, type GitOptions } from '../git/git-options.ts';
import { performTask } from '../operations/tasks/perform-task.ts';
import { certificateFindings } from './certificate-file.ts';
import { checkPortOptions, openPorts, type PortOptions } from './open-ports.ts';
import { endSignal, type LogOptions, startLog } from './own-process.ts';
import { keepProbingRoutes } from './route-probes.ts';
import { settingFindings } from './setting-findings.ts';
import { StoreAlarm, whyNotWritable } from './store-alarm.ts';

export interface RunOptions extends PortOptions, GitOptions, LogOptions {
  readonly file: string;
  readonly stateDir?: string | undefined;
  readonly probeMs: number;

  /** Mistakes in the environment variables that these options come from, by variable name. */
  readonly slips?: ReadonlyMap<string, string>;
}

/** Manages the groups of a file or folder until SIGTERM. Throws UnderstudyError when it cannot start. */
export async function runWithFiles(options: RunOptions): Promise<void> {
  checkPortOptions(options);
  const source = checkGitOptions(options);
  const path = source === undefined ? resolve(options.file) : await createGitFolder(options);
  const { folder, dirs, warning, release } = await claimGroups(path, options.stateDir);
  const log = startLog(options);
  if (warning !== undefined) log.write('warn', 'state directory', { detail: warning });
  const store = new FileStore(path, {
    dirs,
    onSkipped: ({ problem }) => {
      for (const detail of problem.split('\n')) log.write('warn', 'document rejected', { detail });
    },
  });
  const events = new EventLog(log);
  const secretContext = { folder, env: process.env, masker: log.masker };
  // systemd gives the service a private in-memory folder that survives its restarts.
  const secrets = new FileSecrets(secretContext, process.env.RUNTIME_DIRECTORY);
  const shutdown = new AbortController();
  const firstRead = Promise.withResolvers<void>();
  const directory = new Directory({ store, firstRead: firstRead.promise });
  let isReady = false;
  const ports = await openPorts(options, {
    ...{ directory, log, ending: shutdown.signal },
    find: documentsIn(store, (key) => {
      const location = store.fileOf(key);
      return location === undefined ? undefined : { location, controllerAdvice: fileAdvice(location) };
    }),
    choiceOf: ({ location, group }) => ({
      file: location,
      group: group.metadata.name,
      stateDir: dirs.current,
    }),
    whyNotReady: () => (isReady ? undefined : 'the groups have not been read yet'),
  });
  const heartbeats = heartbeatsFrom(secrets);
  const clock = monotonicClock();
  const alarm = new StoreAlarm({ store, secrets, clock, probe: () => whyNotWritable(dirs.current) });
  const gitFollower =
    source &&
    new (await import('../git/follower.ts')).GitFollower(source, {
      destination: (await import('../git/destinations.ts')).folderDestination(store, folder),
      stateDir: dirs.current,
      log,
    });
  const controller = new Controller({
    specSource: gitFollower,
    namesOf: (stored) => directory.names.report(stored, 'warning'),
    masker: log.masker,
    store,
    secrets,
    readHeartbeat: heartbeats.read,
    connect: connectGroups({
      secrets,
      commandTimeoutMs,
      connectionPrefix: controllerPrefix,
      stateDir: dirs.current,
    }),
    clock,
    notifier: new Notifier(clock, secrets),
    commandTimeoutMs,
    performTask: (task, context) =>
      performTask(task, context, { stateDir: async () => dirs.current, portFindings: ports.findings }),
    findingSources: [
      skippedFileFindings,
      settingFindings(log, options.slips),
      ports.unserved,
      stateDiskFindings(dirs.current),
      ({ group }) => passwordFindings(group, secrets),
      certificateFindings(options, secrets),
    ],
    probeMs: options.probeMs,
    emit: (event) => {
      // Routing is updated first, since clients wait for it.
      directory.note(event);
      events.note(event);
      alarm.note(event);
      ports.note(event);
    },
  });
  const ended = endSignal(log);
  await controller.start();
  isReady = true;
  firstRead.resolve();
  ports.setLeading(true);
  log.write('info', 'started', {
    detail: `${path}: ${store.keys().join(', ') || 'no group yet'}; state in ${dirs.current}`,
  });
  void gitFollower?.run();
  sweepSecrets(secrets, store);
  void keepProbingRoutes(directory, secrets, shutdown.signal);
  await ended;
  await gitFollower?.stop();
  shutdown.abort();
  alarm.stop();
  await controller.stop();
  await heartbeats.close();
  await ports.close();
  await release();
  log.write('info', 'stopped');
  log.flush();
}

/** Creates the folder that the groups of each good commit are written to. Throws UnderstudyError. */
async function createGitFolder({ file, stateDir }: RunOptions): Promise<string> {
  if (file === localFile && stateDir === undefined && existsSync(file))
    throw new UnderstudyError(
      'BadUsage',
      `Commands in this folder use ${file}, whose holds and history a new store would lack. To have Git take it over, add: --file .`,
    );
  const folder = file === localFile ? gitFolder(stateDir) : resolve(file);
  if (/\.ya?ml$/.test(folder))
    throw new UnderstudyError(
      'BadUsage',
      `With --git, --file is the folder for the controller's copies of the groups, but it names ${folder}. To choose a file in the repository, use --git-path.`,
    );
  await mkdir(folder, { recursive: true }).catch((cause: unknown) => {
    const message = `${folder} cannot be created (${codeOf(cause)}). Name a writable folder with --state-dir or --file.`;
    throw new UnderstudyError('BadUsage', message, { cause });
  });
  return folder;
}

/** Locks a file or folder for this controller. Throws UnderstudyError, also for a single file that was never valid. */
async function claimGroups(path: string, stateDir: string | undefined): Promise<ClaimedPath> {
  const claimed = await claimPath(path, stateDir).catch(async (cause: unknown) => {
    throw cause instanceof UnderstudyError ? cause : await pathError(path, cause);
  });
  const parsed = claimed.folder === path ? undefined : await readGroupFile(path);
  if (parsed?.ok === false && (await new KeptText(path, claimed.dirs).lastValid()) === undefined) {
    await claimed.release();
    throw new UnderstudyError('GroupInvalid', parsed.problems.map(formatProblem).join('\n'));
  }
  void pruneTemporaryState();
  return claimed;
}
