import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { commandLine, optionsOf } from '../../../../reconcilers/facts/shell-word.ts';
import type { Finding } from '../../../../reconcilers/reasons.ts';
import { logElection } from '../../../adapters/leadership/election.ts';
import type { Log } from '../../../adapters/log/log.ts';
import type { ApiFault } from '../../../adapters/stores/kubernetes/api-fault.ts';
import { KubeAccess } from '../../../adapters/stores/kubernetes/kube-access.ts';
import { LeaderElection } from '../../../adapters/stores/kubernetes/leader-election.ts';
import { leaseName, shardedName, shardOf } from '../../../adapters/stores/kubernetes/shards/shard.ts';
import { monotonicClock } from '../../../adapters/time/monotonic-clock.ts';
import { withoutLocalHosts } from '../../../loop/connect/no-local-hosts.ts';
import type { ControllerEvent } from '../../../loop/pass/controller.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { Directory, type ListedGroup } from '../../../serve/clients/directory.ts';
import { GroupFeed } from '../../../serve/page/group-feed.ts';
import { clusterAdvice } from '../../../serve/render/controller-advice.ts';
import { documentsIn } from '../../../serve/render/group-view.ts';
import { Metrics } from '../../../serve/telemetry/metrics.ts';
import { performTask } from '../../operations/tasks/perform-task.ts';
import { certificateFindings, certificateLog } from '../certificate-file.ts';
import { type HttpOptions, httpSide } from '../http-side.ts';
import { openPort } from '../open-ports.ts';
import { endSignal, startLog } from '../own-process.ts';
import { keepProbingRoutes } from '../route-probes.ts';
import type { RunOptions } from '../run-with-files.ts';
import type { SentinelOptions, SentinelSide } from '../sentinel-side.ts';
import { allowForManyGroups } from '../small-heap.ts';
import { StandbyPage } from '../standby-page.ts';
import { LeaseProbe, StoreAlarm } from '../store-alarm.ts';
import { startStoreLoginChecks } from '../store-logins.ts';
import { apiCertificates } from './api-certificates.ts';
import { isMirrorFresh, Replica, type ReplicaOptions, whyNotReady } from './replica.ts';

export interface ClusterRunOptions
  extends Partial<Omit<HttpOptions, 'httpTokenFrom'>>,
    Partial<SentinelOptions>,
    Pick<RunOptions, 'probeMs' | 'logLevel' | 'logFormat'> {
  /** Absent: the one that kubectl would use, or the pod's service account. */
  readonly kubeconfig?: string;
  readonly context?: string;
  /** Absent: the whole cluster. */
  readonly namespace?: string;
  /** A label selector. Absent: all groups. */
  readonly selector?: string;
  /** Where the Lease of the election is. Absent: the namespace of the pod. */
  readonly leaseNamespace?: string;
  /** The first part of this process's name in the election; absent: the host's name. */
  readonly identity?: string;
  /** Every client that reaches the HTTP port may open the web UI. Absent: only one in the pod, or a port-forward. */
  readonly httpPublic?: boolean;
  /** Wraps the connections of the loop, for tests. */
  readonly over?: ReplicaOptions['over'];
}

/** Manages the groups of a cluster while this replica leads, until SIGTERM. Throws UnderstudyError. */
export async function runInKubernetes(options: ClusterRunOptions): Promise<void> {
  const { namespace, selector, probeMs, over } = options;
  const log = startLog(options);
  allowForManyGroups();
  const metrics = new Metrics();
  const access = KubeAccess.from(options.kubeconfig, {
    context: options.context,
    note: (call) => metrics.call(call),
  });
  const identity = `${options.identity ?? hostname()}_${randomBytes(8).toString('hex')}`;
  const note = (event: ControllerEvent): void => {
    directory.note(event);
    alarm.note(event);
    feed.note(event);
  };
  const ownNamespace =
    options.leaseNamespace ?? process.env.POD_NAMESPACE ?? access.namespace ?? 'understudy-system';
  const portFindings = new Map<string, Finding>();
  const replica: Replica = new Replica(access, {
    findingSources: [
      () => [...portFindings.values()],
      certificateFindings(options, { read: (source, place) => replica.secrets.read(source, place) }),
      startStoreLoginChecks({
        subject: 'kubernetes',
        name: 'the Kubernetes API',
        connect: () => apiCertificates(access.peers.cluster, access.peers.user),
        probeMs,
      }),
    ],
    namesOf: (stored) => directory.names.report(stored, options.sentinel === undefined ? 'info' : 'warning'),
    performTask: (task, context) => performTask(task, context, { over: over ?? withoutLocalHosts }),
    namespace,
    shard: selector === undefined ? undefined : shardOf(selector, ownNamespace),
    ownNamespace,
    identity,
    probeMs,
    log,
    metrics,
    over,
    note,
  });
  const { store, secrets } = replica;
  const controllerAdvice = clusterAdvice();
  const find = documentsIn(store, (location) => ({ location, controllerAdvice }));
  const lease = new LeaseProbe<ApiFault>(
    ({ message }) =>
      `The controller ${options.identity ?? hostname()} cannot use the Kubernetes API server: ${message}. Unless another replica can, there is no failover. Check the control plane, the network and RBAC.`,
  );
  const alarm = new StoreAlarm({ store, secrets, clock: monotonicClock(), probe: () => lease.problem });
  const directory = new Directory({ store, isStale: () => !isMirrorFresh(store.staleMs) });
  const feed = new GroupFeed(find);
  store.onSeen((key) => {
    directory.refresh(key);
    secrets.prefetch(store.get(key)?.group);
  });
  const shutdown = new AbortController();
  const ended = endSignal(log).then(() => shutdown.abort());
  const { http: place = '[::]:8080', httpCertFrom, httpHost } = options;
  const remotePageRefusal = options.httpPublic ? undefined : portForwardAdvice(ownNamespace);
  const http = httpSide(
    { http: place, httpCertFrom, httpHost },
    { metrics, directory, feed, log, remotePageRefusal, whyNotReady: () => whyNotReady(store.staleMs) },
  );
  const sentinel = await openSentinel(options, directory, { log, ending: shutdown.signal }, portFindings);
  const labels = selector === undefined ? '' : `, selector ${selector}`;
  log.write('info', 'started', {
    detail: `${namespace ?? 'the whole cluster'}${labels}; http port ${await http.open()}`,
  });
  await Promise.race([replica.mirror(), ended]);
  const standbyPage = new StandbyPage({
    feed,
    store,
    secrets,
    find,
    isStoreReachable: () => isMirrorFresh(store.staleMs),
  });
  standbyPage.start();
  void keepProbingRoutes(directory, secrets, shutdown.signal);
  const election = new LeaderElection(access, {
    namespace: ownNamespace,
    name: shardedName(leaseName, selector),
    identity,
    emit: (event) => {
      logElection(log, event);
      if (event.kind === 'leading' || event.kind === 'lost') metrics.leading = event.kind === 'leading';
      if (event.kind === 'leading') standbyPage.stop();
      lease.note(event);
      if (event.kind === 'following') alarm.forgetWrites();
      // What this replica knows of the groups goes stale from now on.
      if (event.kind === 'lost') {
        feed.clear();
        directory.clear();
        standbyPage.start();
      }
      if (event.kind === 'fault') replica.noteFault('leases', event.fault);
    },
  });
  await election.run(shutdown.signal, (term) => replica.lead(term));
  standbyPage.stop();
  alarm.stop();
  await replica.stop();
  await http.close();
  await sentinel?.close();
  log.write('info', 'stopped');
  log.flush();
}

function portForwardAdvice(namespace: string): string {
  const command = commandLine([
    'kubectl',
    '-n',
    namespace,
    'port-forward',
    'service/understudy-metrics',
    '8080',
  ]);
  return `The web UI has no login and shows every group, so other pods may not open it. To open it at http://localhost:8080, run: ${command}`;
}

async function openSentinel(
  options: ClusterRunOptions,
  directory: Directory,
  { log, ending }: { readonly log: Log; readonly ending: AbortSignal },
  portFindings: Map<string, Finding>,
): Promise<SentinelSide | undefined> {
  const { sentinel } = options;
  if (sentinel === undefined) return undefined;
  const { sentinelSide } = await import('../sentinel-side.ts');
  const failover = async ({ key }: ListedGroup): Promise<void> => {
    const [namespace, group] = key.split('/');
    const message = `In a cluster this is decided by kubectl: ${operatorCommand({}, 'switchover', 'NODE', ...optionsOf({ namespace, group }))}`;
    throw new UnderstudyError('NotSupported', message);
  };
  const side = sentinelSide({ ...options, sentinel }, { directory, failover, warn: certificateLog(log) });
  await openPort(side, 'sentinel', { log, ending }, portFindings);
  return side;
}
