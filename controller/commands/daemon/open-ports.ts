import { hostname } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { derive, nodeOf } from '../../../reconcilers/facts/derive.ts';
import { worded } from '../../../reconcilers/facts/wording.ts';
import { preferredStandby } from '../../../reconcilers/primary/choose-successor.ts';
import { type Finding, Reason } from '../../../reconcilers/reasons.ts';
import type { Log } from '../../adapters/log/log.ts';
import type { ControllerEvent } from '../../loop/pass/controller.ts';
import type { GroupChoice } from '../../ports/group-access.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { Directory, ListedGroup } from '../../serve/clients/directory.ts';
import type { GroupFeed } from '../../serve/page/group-feed.ts';
import type { PageRequests } from '../../serve/page/page-server.ts';
import type { FindDocument, GroupDocument, GroupView } from '../../serve/render/group-view.ts';
import { describeFault } from '../../serve/telemetry/event-log.ts';
import { certificateLog } from './certificate-file.ts';
import type { HttpOptions } from './http-side.ts';
import type { SentinelOptions } from './sentinel-side.ts';
import { StoredSockets } from './stored-sockets.ts';

/** Without `http` there is no web UI and no metrics, and without `sentinel` no Sentinel port. */
export type PortOptions = Partial<HttpOptions> & Partial<SentinelOptions>;

interface PortContext {
  readonly directory: Directory;
  readonly find: FindDocument;
  /** How a request from the web UI or the Sentinel port reaches its group. */
  readonly choiceOf: (document: GroupDocument) => GroupChoice;
  readonly whyNotReady: () => string | undefined;
  readonly log: Log;
  readonly ending: AbortSignal;
}

/** The HTTP and Sentinel ports of a controller outside Kubernetes. */
export interface Ports {
  note(event: ControllerEvent): void;
  /** Shows in the web UI a probe that this controller made while another one leads. */
  show(key: string, view: GroupView): void;
  setLeading(isLeading: boolean): void;
  /** The ports that could not be opened, for status. */
  unserved(): readonly Finding[];
  /** Findings about the Sentinel port, for `doctor`. */
  findings(): readonly Finding[];
  close(): Promise<void>;
}

export function checkPortOptions(options: PortOptions): void {
  if (options.http === undefined && (options.httpTokenFrom ?? options.httpCertFrom) !== undefined)
    throw new UnderstudyError(
      'BadUsage',
      '--http-token-from and --http-cert-from do nothing without --http.',
    );
  const forSentinel = options.sentinelPasswordFrom ?? options.sentinelCertFrom ?? options.sentinelPeers;
  if (options.sentinel === undefined && forSentinel !== undefined)
    throw new UnderstudyError('BadUsage', 'The options --sentinel-… do nothing without --sentinel.');
}

/** Opens the HTTP and Sentinel ports that the options ask for, and loads only their modules. */
export async function openPorts(options: PortOptions, context: PortContext): Promise<Ports> {
  const addresses = [options.http ?? [], options.sentinel ?? []].flat();
  const sockets = await StoredSockets.inherit(addresses, context.log);
  const shared = addresses.length === 0 ? undefined : await sideContext(context, sockets);
  const http = shared && (await httpFor(options, shared));
  const sentinel = shared && (await sentinelFor(options, shared));
  const unserved = new Map<string, Finding>();
  const pendingOpens: Promise<void>[] = [];
  for (const { side, address, what } of [http ?? [], sentinel ?? []].flat()) {
    const open = (): Promise<number> =>
      side.open().catch(async (cause: unknown) => {
        await sockets.releaseUnused(address);
        throw cause;
      });
    // systemd held this socket through the restart. Its queued connections keep waiting until the groups are read.
    if (sockets.isWaiting(address))
      pendingOpens.push(context.directory.whenRead().then(() => openPort({ open }, what, context, unserved)));
    else await openPort({ open }, what, context, unserved);
  }
  void Promise.all([context.directory.whenRead(), ...pendingOpens]).then(() => sockets.markServed());
  return {
    note: (event) => {
      http?.metrics.note(event);
      shared?.feed.note(event);
    },
    show: (key, view) => shared?.feed.show(key, view),
    setLeading: (isLeading) => {
      if (http !== undefined) http.metrics.leading = isLeading;
    },
    unserved: () => [...unserved.values()],
    findings: () => sentinel?.side.findings() ?? [],
    close: async () => {
      await Promise.all(pendingOpens);
      await Promise.all([http?.side.close(), sentinel?.side.close()]);
    },
  };
}

/** What the two ports share. */
interface SideContext extends PortContext {
  readonly sockets: StoredSockets;
  /** The last probe of each group. */
  readonly feed: GroupFeed;
  readonly requests: PageRequests;
}

async function sideContext(context: PortContext, sockets: StoredSockets): Promise<SideContext> {
  const { GroupFeed } = await import('../../serve/page/group-feed.ts');
  const { pageRequests } = await import('./page-requests.ts');
  const feed = new GroupFeed(context.find);
  return { ...context, sockets, feed, requests: pageRequests(feed, context.choiceOf) };
}

async function httpFor(options: PortOptions, { sockets, ...context }: SideContext) {
  const { http } = options;
  if (http === undefined) return undefined;
  const { httpSide } = await import('./http-side.ts');
  const { Metrics } = await import('../../serve/telemetry/metrics.ts');
  const metrics = new Metrics();
  const side = httpSide({ ...options, http }, { ...context, metrics, listen: sockets.listener(http) });
  return { side, metrics, address: http, what: 'page and metrics' };
}

async function sentinelFor(options: PortOptions, { directory, log, sockets, feed, requests }: SideContext) {
  const { sentinel } = options;
  if (sentinel === undefined) return undefined;
  const { sentinelSide } = await import('./sentinel-side.ts');
  const failover = async ({ key, primary = '' }: ListedGroup): Promise<void> => {
    const view = feed.groupView(key);
    const group = view && derive(view.situation);
    const to = group && preferredStandby(group, nodeOf(group, primary));
    if (to === undefined) throw new UnderstudyError('EditFailed', 'No replica is in sync.');
    await requests.switchover(key, to.name);
  };
  const context = { directory, failover, warn: certificateLog(log), listen: sockets.listener(sentinel) };
  return { side: sentinelSide({ ...options, sentinel }, context), address: sentinel, what: 'sentinel' };
}

const retryMs = 10_000;

/** Opens a port. A failure does not stop the controller: it is reported, and retried in the background. */
export async function openPort(
  { open }: { readonly open: () => Promise<number> },
  what: string,
  { log, ending }: { readonly log: Log; readonly ending: AbortSignal },
  unserved: Map<string, Finding>,
): Promise<void> {
  const attempt = (): Promise<string | undefined> => open().then(() => undefined, describeFault);
  let problem = await attempt();
  if (problem === undefined) return;
  log.write('error', `${what} not served as asked`, { detail: problem });
  const keepRetrying = async (): Promise<void> => {
    while (problem !== undefined) {
      const fact = `The controller on ${hostname()} tries to open a port every ${retryMs / 1000} s.`;
      const why = problem;
      unserved.set(what, worded({ reason: Reason.PortNotServed, subject: what, fact, why }));
      await delay(retryMs, undefined, { signal: ending });
      problem = await attempt();
    }
    unserved.delete(what);
    log.write('info', `${what} served`);
  };
  keepRetrying().catch(() => undefined);
}
