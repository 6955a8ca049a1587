/** Finds the servers that share a node's host name. One server may have several addresses. */
import type { LookupAddress } from 'node:dns';
import { isIP } from 'node:net';
import type { RedisData } from '../../../../reconcilers/facts/observation.ts';
import { podNamedBy } from '../../../../reconcilers/facts/pods.ts';
import { Deadline } from '../../time/deadline.ts';
import { type Command, textOf } from '../answers.ts';
import type { RedisNodeOptions } from '../options.ts';
import { parseInfo } from '../probe/info.ts';
import { Connection } from '../transport/connection.ts';
import { HostNames } from '../transport/host-names.ts';
import { RoundTrip } from '../transport/round-trip.ts';
import { tlsOptions } from '../transport/tls-options.ts';
import type { NamedServer, Twin } from './named-server.ts';

/** How often (ms) a connected node's name is looked up. A service is scaled without any disconnect. */
const surveyEveryMs = 10_000;
/** How long (ms) the first probe of a server waits for its survey, so that no promotion precedes that. */
const firstSurveyMs = 200;

const questions: readonly Command[] = [
  ['info', 'server'],
  ['info', 'replication'],
];

/** Returns the different servers that answer at these addresses. Only reads. */
async function serversAt(addresses: readonly LookupAddress[], options: RedisNodeOptions): Promise<Twin[]> {
  if (addresses.length === 0) return [];
  const dial = { ...options, secure: tlsOptions(options), roundTrip: new RoundTrip() };
  const found = await Promise.all(
    addresses.map(async ({ address: ip }): Promise<Twin[]> => {
      const reply = await Connection.once({ ...dial, host: ip }, questions);
      const info = parseInfo(reply.kind === 'answered' ? reply.answers.map(textOf).join('\r\n') : '');
      const runId = info.get('run_id');
      return runId === undefined ? [] : [{ ip, runId, isPrimary: info.get('role') === 'master' }];
    }),
  );
  const servers = found.flat().sort((one, other) => one.ip.localeCompare(other.ip));
  return servers.filter(({ runId }, at) => servers.findIndex((one) => one.runId === runId) === at);
}

/** Returns an address of each server that the host leads to, if there are several. */
export async function sharersOf(options: RedisNodeOptions, names = new HostNames()): Promise<string[]> {
  const addresses = await names.addressesOf(options.host).catch(() => []);
  const servers = addresses.length > 1 ? await serversAt(addresses, options) : [];
  return servers.length > 1 ? servers.map(({ ip }) => ip) : [];
}

/** Surveys the other addresses of one node's name, in the background of its probes. A pod has no twins. */
export class TwinSurvey {
  readonly #options: RedisNodeOptions;
  readonly #server: NamedServer;
  #last: { readonly runId: string; readonly next: Deadline } | undefined;
  /** The run ID and addresses of the last survey, if it need not be repeated for them. */
  #settled: string | undefined;

  constructor(options: RedisNodeOptions, server: NamedServer) {
    this.#options = options;
    this.#server = server;
  }

  /** `hasOthers`: the name had several addresses when the probe's connection was opened. */
  async noted({ runId, ip }: RedisData, hasOthers: boolean): Promise<Pick<RedisData, 'twins'>> {
    this.#server.runId = runId;
    if (podNamedBy(this.#options.host) !== undefined) return {};
    const isNew = this.#last?.runId !== runId;
    if (isNew || this.#last?.next.left === 0) {
      this.#last = { runId, next: new Deadline(surveyEveryMs) };
      const survey = this.#survey(runId, ip ?? '');
      if (isNew && hasOthers) await new Deadline(firstSurveyMs).race(survey, undefined);
    }
    const twins = this.#server.twins?.filter((twin) => twin.runId !== runId) ?? [];
    return twins.length === 0 ? {} : { twins: twins.map(({ ip, isPrimary }) => ({ ip, isPrimary })) };
  }

  async #survey(runId: string, ip: string): Promise<void> {
    const resolution = await this.#server.resolve().catch(() => undefined);
    const addresses = await (resolution?.lateAnswer?.catch(() => undefined) ?? resolution?.addresses);
    if (addresses === undefined) return;
    const others = addresses.filter(({ address }) => address !== ip);
    const key = [runId, ...others.map(({ address }) => address)].join();
    if (key === this.#settled) return;
    // A name that has left this server for another one leads to one server only.
    const found = await serversAt(addresses.length > 1 ? others : [], this.#options);
    const twins = found.filter((one) => one.runId !== runId);
    // The server may have restarted during a slow lookup, and would then be found as its own twin.
    const [own] = await serversAt(twins.length > 0 ? [{ address: ip, family: isIP(ip) }] : [], this.#options);
    this.#server.twins = twins.filter((one) => one.runId !== own?.runId);
    // Spare the usual pair of an IPv4 and an IPv6 address further connections.
    const isPair = this.#server.twins.length === 0 && others.every(({ family }) => family !== isIP(ip));
    this.#settled = isPair ? key : undefined;
  }
}
