import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { nodeElectionTimes } from '../../../adapters/leadership/succession.ts';
import { connectionWarning } from '../../../adapters/postgres/connection-string.ts';
import { FileSecrets } from '../../../adapters/secrets/file-secrets.ts';
import { sweepSecrets } from '../../../adapters/secrets/sweep-secrets.ts';
import { Database, type DatabaseFault } from '../../../adapters/stores/postgres/database.ts';
import { groupNamesIn, locationOf } from '../../../adapters/stores/postgres/group-rows.ts';
import { Mirror } from '../../../adapters/stores/postgres/mirror.ts';
import { PostgresStore } from '../../../adapters/stores/postgres/postgres-store.ts';
import { ownCopyFile } from '../../../adapters/stores/postgres/saved-rows.ts';
import { Table } from '../../../adapters/stores/postgres/table.ts';
import { monotonicClock } from '../../../adapters/time/monotonic-clock.ts';
import type { ConnectGroup } from '../../../loop/pass/connected-groups.ts';
import type { ControllerEvent } from '../../../loop/pass/controller.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { Directory } from '../../../serve/clients/directory.ts';
import { databaseAdvice } from '../../../serve/render/controller-advice.ts';
import { documentsIn } from '../../../serve/render/group-view.ts';
import { checkGitOptions } from '../../git/git-options.ts';
import { certificateFindings } from '../certificate-file.ts';
import { checkPortOptions, openPorts } from '../open-ports.ts';
import { endSignal, startLog } from '../own-process.ts';
import { keepProbingRoutes } from '../route-probes.ts';
import type { RunOptions } from '../run-with-files.ts';
import { settingFindings } from '../setting-findings.ts';
import { LeaseProbe, StoreAlarm } from '../store-alarm.ts';
import { startStoreLoginChecks } from '../store-logins.ts';
import { tryDatabaseLogin } from './database-login.ts';
import { DatabaseMonitor } from './database-monitor.ts';
import { type ContenderOptions, GroupContender } from './group-contender.ts';
import { withoutLocalHosts } from './leader-nodes.ts';

export interface DatabaseRunOptions extends Omit<RunOptions, 'file'> {
  readonly databaseFrom: string;
  readonly identity?: string | undefined;
  /** Wraps the connections of the loop, for tests. Default: refuse `local` hosts. */
  readonly over?: (connect: ConnectGroup) => ConnectGroup;
}

/** How long (ms) clients wait for the first read of the database. */
const firstPollMs = 500;

/**
 * Runs the controller on a PostgreSQL store until SIGTERM, even if that is down at the start. Throws UnderstudyError.
 */
export async function runWithDatabase(options: DatabaseRunOptions): Promise<void> {
  checkPortOptions(options);
  const source = checkGitOptions(options);
  const { databaseFrom, stateDir, probeMs, identity, over = withoutLocalHosts } = options;
  const database = new Database(databaseFrom, nodeElectionTimes.attemptMs, { mustWrite: true });
  const warning = connectionWarning(await database.readConnectionString());
  const settingMistakes = new Map(options.slips);
  if (warning !== undefined) settingMistakes.set('database', `${databaseFrom}: ${warning}`);
  const log = startLog(options);
  const copyFile = await ownCopyFile(databaseFrom, stateDir);
  const mirror = new Mirror(new Table(database), {
    copyFile,
    warn: (message, detail) => log.write('warn', message, { detail }),
  });
  const store = new PostgresStore(mirror);
  const contenders = new Map<string, GroupContender>();
  const leadsAny = (): boolean => [...contenders.values()].some(({ isLeading }) => isLeading);
  const gitFollower =
    source &&
    new (await import('../../git/follower.ts')).GitFollower(source, {
      destination: (await import('../../git/destinations.ts')).databaseDestination(store, mirror.table),
      stateDir: stateDirOf(copyFile),
      log,
      // An empty database has no leader, so any controller may apply the first commit.
      isLeading: () =>
        leadsAny() || (contenders.size === 0 && mirror.staleMs < nodeElectionTimes.renewDeadlineMs),
    });
  const find = documentsIn(store, (key) => ({
    location: locationOf(key),
    controllerAdvice: databaseAdvice(key),
  }));
  const firstRead = Promise.withResolvers<void>();
  const directory = new Directory({
    store,
    firstRead: firstRead.promise,
    isStale: () => mirror.staleMs >= nodeElectionTimes.renewDeadlineMs,
  });
  const shutdown = new AbortController();
  const ended = endSignal(log);
  const ports = await openPorts(options, {
    ...{ directory, find, log, ending: shutdown.signal },
    choiceOf: ({ group }) => ({ file: '', databaseFrom, stateDir, group: group.metadata.name }),
    whyNotReady: () => (mirror.staleMs < 30_000 ? undefined : 'the database cannot be read'),
  });
  const outage = new LeaseProbe<DatabaseFault>(
    ({ message }) =>
      `${message} Unless the controller on another machine than ${hostname()} can, there is no failover. A primary that also loses its standby refuses writes and stops its programs.`,
  );
  const secrets = new FileSecrets({ folder: '/', env: process.env, masker: log.masker });
  const alarm = new StoreAlarm({ store, secrets, clock: monotonicClock(), probe: () => outage.problem });
  const monitor = new DatabaseMonitor(database, log);
  const note = (event: ControllerEvent): void => {
    directory.note(event);
    ports.note(event);
    alarm.note(event);
    if (event.kind === 'waiting') alarm.forgetWrites();
    if (event.kind === 'waiting' || event.kind === 'decided') ports.setLeading(leadsAny());
  };
  const contenderOptions: ContenderOptions = {
    loginBackoffs: secrets.loginBackoffs,
    ...{ mirror, store, find, log, probeMs, identity, over, note },
    findingSources: [
      settingFindings(log, settingMistakes),
      ports.unserved,
      certificateFindings(options, secrets),
      startStoreLoginChecks({
        subject: 'database',
        name: 'the database',
        connect: async () => tryDatabaseLogin(await database.readConnectionString()),
        isServing: () => mirror.staleMs < nodeElectionTimes.renewDeadlineMs,
        probeMs,
        signal: shutdown.signal,
      }),
    ],
    portFindings: ports.findings,
    specSource: gitFollower,
    namesOf: (stored) => directory.names.report(stored, 'warning'),
    hasDatabase: () => monitor.isHere,
    flapping: () => outage.flapping,
    onView: (key, view) => {
      ports.show(key, view);
      alarm.noteProbe(key, view.situation);
    },
    onElection: (event) => {
      outage.note(event);
      monitor.noteElection(event);
    },
  };
  const stopFollowing = mirror.onChange(({ group, kind }) => {
    if (kind === 'spec') syncContenders(contenders, contenderOptions);
    if (kind === 'status') directory.refresh(group);
  });
  await mirror.start((fault) => {
    firstRead.resolve();
    if (!shutdown.signal.aborted) monitor.notePoll(fault);
  });
  // If the database hangs, route clients from the rows cached on disk. Wait first: they may lack a recent failover.
  if (store.keys().length > 0) setTimeout(firstRead.resolve, firstPollMs).unref();
  log.write('info', 'started', {
    detail: `the database in ${databaseFrom}; copy in ${copyFile ?? 'memory only'}`,
  });
  void gitFollower?.run();
  sweepSecrets(secrets, store);
  void keepProbingRoutes(directory, secrets, shutdown.signal);
  await ended;
  shutdown.abort();
  stopFollowing();
  alarm.stop();
  await Promise.all([gitFollower?.stop(), ...[...contenders.values()].map((one) => one.stop())]);
  await mirror.stop();
  await ports.close();
  log.write('info', 'stopped');
  log.flush();
}

function stateDirOf(copyFile: string | undefined): string {
  if (copyFile !== undefined) return dirname(copyFile);
  throw new UnderstudyError(
    'BadUsage',
    '--git needs a writable folder for its clone. Name one with --state-dir.',
  );
}

/** Starts a `GroupContender`, which competes to lead a group, for each new group, and stops those of deleted groups. */
function syncContenders(contenders: Map<string, GroupContender>, options: ContenderOptions): void {
  const names = groupNamesIn(options.mirror.rows());
  for (const [key, contender] of contenders) {
    if (names.includes(key)) continue;
    contenders.delete(key);
    void contender.stop().then(() => options.note({ kind: 'gone', key }));
  }
  for (const key of names) if (!contenders.has(key)) contenders.set(key, new GroupContender(key, options));
}
