import { isIP } from 'node:net';
import type { RedisView } from '../../../../reconcilers/facts/observation.ts';
import { type Send, textOf } from '../answers.ts';
import type { RedisNodeOptions } from '../options.ts';

/** Edits a replica's view so that `of` names its primary as the spec does, and `linkIp` is the IP that it uses. */
export class LinkAddress {
  readonly #options: Pick<RedisNodeOptions, 'member' | 'membership'>;
  readonly #query: Send;
  /** The cached IP address, so that Redis is asked once for each link. */
  #cached: { readonly link: string; readonly ip: string | undefined } | undefined;

  constructor(options: Pick<RedisNodeOptions, 'member' | 'membership'>, query: Send) {
    this.#options = options;
    this.#query = query;
  }

  async annotate(view: RedisView): Promise<RedisView> {
    const { member, membership } = this.#options;
    const cached = this.#cached;
    this.#cached = undefined;
    if (view.state !== 'answers' || view.role !== 'replica' || membership === undefined) return view;
    const node = member?.node ?? '';
    // A replica that has a mark (`groupId`) but no link may still point at an IP address that a node had earlier.
    const isStranded = view.link === 'down' && view.guard?.groupId !== undefined;
    const specEndpoint =
      membership.endpointOfIp(node, view.of) ??
      (isStranded ? membership.guessEndpointOfIp(node, view.of) : undefined);
    // The controller "pins" replicas: it gives REPLICAOF an IP so Redis needs no DNS (docs/design/identity.md#names).
    if (specEndpoint !== undefined)
      return { ...view, of: specEndpoint, linkIp: view.of.host, isPinned: true };
    // If REPLICAOF was given a host name, CLIENT LIST shows the IP that Redis resolved it to, while the link is up.
    if (view.link !== 'up' || isIP(view.of.host) !== 0) return view;
    const link = `${view.runId} ${view.replicationId} ${view.of.host}`;
    const ip = (cached?.link === link ? cached.ip : undefined) ?? (await this.#queryLinkIp());
    this.#cached = { link, ip };
    return ip === undefined ? view : { ...view, linkIp: ip };
  }

  async #queryLinkIp(): Promise<string | undefined> {
    const reply = await this.#query([['client', 'LIST', 'TYPE', 'master']]);
    return reply.kind === 'done'
      ? /\baddr=\[?([\da-f.:]+)\]?:\d+ /.exec(textOf(reply.value[0]))?.[1]
      : undefined;
  }
}
