import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { connectGroups, controllerPrefix } from '../connect-group.ts';
import { heartbeatsFrom } from '../heartbeats/read-heartbeat.ts';
import { Controller, type ControllerEvent } from '../loop/controller.ts';
import { Notifier } from '../notify/notifier.ts';
import { performTask } from '../operations/tasks/perform-task.ts';
import { UnderstudyError } from '../ports/understudy-error.ts';
import { FileSecrets } from '../secrets/file-secrets.ts';
import { passwordFindings } from '../secrets/password-findings.ts';
import { Directory, type ListedGroup } from '../serve/clients/directory.ts';
import type { GroupFeed } from '../serve/page/group-feed.ts';
import { FileStore } from '../stores/file/file-store.ts';
import { skippedFileFindings } from '../stores/file/skipped-files.ts';
import { EventLog } from '../telemetry/event-log.ts';
import type { LogLevel } from '../telemetry/log.ts';
import { stderrLog } from '../telemetry/log.ts';
import { monotonicClock } from '../time/monotonic-clock.ts';
import { certificateLog } from './certificate-file.ts';
import { certificateFindings } from './certificate-findings.ts';
import { claimGroups } from './claim-groups.ts';
import type { HttpOptions } from './http-side.ts';
import { openPort } from './open-port.ts';
import { endSignal, exitOnFault } from './own-process.ts';
import type { SentinelOptions } from './sentinel-side.ts';
import { StoreAlarm } from './store-alarm.ts';
import { whyNotWritable } from './store-probes.ts';

/** Without `http` there is no page and no metrics, and without `sentinel` nobody answers as one. */
export interface RunOptions extends Partial<HttpOptions>, Partial<SentinelOptions> {
  readonly file: string;
  readonly stateDir?: string | undefined;
  readonly probeMs: number;
  readonly logLevel: LogLevel;
}

const commandTimeoutMs = 500;

/** Manages the groups of a file or folder until SIGTERM. Throws UnderstudyError when it cannot start. */
export async function runWithFiles(options: RunOptions): Promise<void> {
  if (options.http === undefined && (options.httpTokenFrom ?? options.httpCertFrom) !== undefined)
    throw new UnderstudyError(
      'BadUsage',
      '--http-token-from and --http-cert-from do nothing without --http.',
    );
  if (
    options.sentinel === undefined &&
    (options.sentinelPasswordFrom ?? options.sentinelCertFrom ?? options.sentinelPeers) !== undefined
  )
    throw new UnderstudyError('BadUsage', 'The options --sentinel-… do nothing without --sentinel.');
  const path = resolve(options.file);
  const { folder, dirs, warning, release } = await claimGroups(path, options.stateDir);
  const log = stderrLog(options.logLevel);
  exitOnFault(log);
  if (warning !== undefined) log.write('warn', 'state directory', { detail: warning });
  const store = new FileStore(path, {
    dirs,
    onSkipped: ({ problem }) => {
      for (const detail of problem.split('\n')) log.write('warn', 'document rejected', { detail });
    },
  });
  const events = new EventLog(log, randomBytes(4).toString('hex'));
  const surroundings = { folder, env: process.env };
  // systemd names a folder of the service's own, in memory, that outlives its restarts.
  const secrets = new FileSecrets(surroundings, process.env.RUNTIME_DIRECTORY);
  const ending = new AbortController();
  const directory = new Directory({ store });
  const warn = certificateLog(log);
  const served = await serveFor(options, store, { directory, warn });
  if (served !== undefined) await openPort(served.side, 'page and metrics', { log, ending: ending.signal });
  const sentinel = await sentinelFor(options, store, {
    directory,
    warn,
    shared: served?.side.feed,
  });
  if (sentinel !== undefined) await openPort(sentinel.side, 'sentinel', { log, ending: ending.signal });
  const heartbeats = heartbeatsFrom(secrets);
  const clock = monotonicClock();
  const alarm = new StoreAlarm({ store, secrets, clock, probe: () => whyNotWritable(dirs.current) });
  const controller = new Controller({
    store,
    secrets,
    readHeartbeat: heartbeats.read,
    connect: connectGroups({
      secrets,
      commandTimeoutMs,
      connectionPrefix: controllerPrefix,
    }),
    clock,
    notifier: new Notifier(clock, secrets),
    commandTimeoutMs,
    performTask,
    findingSources: [
      skippedFileFindings,
      ({ group }) => passwordFindings(group, secrets),
      ...(await certificateFindings(options)),
    ],
    probeMs: options.probeMs,
    tell: (event) => {
      // First, since clients wait for it.
      directory.note(event);
      sentinel?.note(event);
      events.note(event);
      alarm.note(event);
      served?.side.note(event);
    },
  });
  const ended = endSignal(log);
  await controller.start();
  served?.ready();
  log.write('info', 'started', { detail: `${path}: ${store.keys().join(', ')}; state in ${dirs.current}` });
  await ended;
  ending.abort();
  alarm.stop();
  await controller.stop();
  await heartbeats.close();
  await served?.side.close();
  await sentinel?.side.close();
  await release();
  log.write('info', 'stopped');
  log.flush();
}

interface Clients {
  readonly directory: Directory;
  readonly warn: (detail: string) => void;
}

/** The page and the metrics, if they are asked for. */
async function serveFor(
  { http, httpTokenFrom, httpCertFrom, httpHost }: RunOptions,
  store: FileStore,
  { directory, warn }: Clients,
) {
  if (http === undefined) return undefined;
  const [{ httpSide }, { Metrics }, { documentsIn, requestsByFile }] = await Promise.all([
    import('./http-side.ts'),
    import('../telemetry/metrics.ts'),
    import('./page-requests.ts'),
  ]);
  const metrics = new Metrics();
  let isReady = false;
  const side = await httpSide(
    { http, httpTokenFrom, httpCertFrom, httpHost },
    {
      metrics,
      directory,
      warn,
      whyNotReady: () => (isReady ? undefined : 'the groups have not been read yet'),
      find: documentsIn(store),
      requests: requestsByFile,
    },
  );
  const ready = () => {
    isReady = true;
    metrics.leading = true;
  };
  return { side, ready };
}

/** The protocol of Sentinels, if it is asked for. */
async function sentinelFor(
  options: RunOptions,
  store: FileStore,
  { directory, warn, shared }: Clients & { readonly shared: GroupFeed | undefined },
) {
  const { sentinel } = options;
  if (sentinel === undefined) return undefined;
  const [{ sentinelSide }, { documentsIn, requestsByFile }, { GroupFeed }] = await Promise.all([
    import('./sentinel-side.ts'),
    import('./page-requests.ts'),
    import('../serve/page/group-feed.ts'),
  ]);
  // The page keeps the last look at each group already.
  const feed = shared ?? new GroupFeed(documentsIn(store));
  const requests = requestsByFile(feed);
  const failover = async ({ key, primary, nodes, seen }: ListedGroup): Promise<void> => {
    const to = nodes.find(
      ({ name }) => name !== primary && seen.find((one) => one.name === name)?.inSync === true,
    );
    if (to === undefined) throw new UnderstudyError('EditFailed', 'No replica is in sync.');
    await requests.switchover(key, to.name);
  };
  return {
    note: (event: ControllerEvent) => (shared === undefined ? feed.note(event) : undefined),
    side: sentinelSide({ ...options, sentinel }, { directory, failover, warn }),
  };
}
