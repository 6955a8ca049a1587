import { isIPv6, SocketAddress } from 'node:net';
import type { KeptSubscribers } from '../../../../reconcilers/action.ts';
import { type Answer, type Command, list, textOf } from '../answers.ts';
import { type ClientLine, fieldOf, hasFlag, linesOf } from '../client-list.ts';

export const listSubscribers: Command = ['client', 'LIST', 'TYPE', 'pubsub'];

/** The invalidations of client-side caching, which end with the connection that asked for them, and the hooks' channels. */
const specialChannels = ['__redis__:invalidate', '__understudy__:stopping', '__understudy__:unlisted'];

export const channelQuestions: readonly Command[] = [
  ['pubsub', 'NUMSUB', ...specialChannels],
  ['config', 'GET', 'notify-keyspace-events'],
];

/** Asked only where keyspace events are on, since the controller's user need not have this right. */
export const keyspaceChannels: Command = ['pubsub', 'CHANNELS', '__key*@*__:*'];

export const hasKeyspaceEvents = ([, setting]: readonly Answer[]): boolean =>
  /[KE]/.test(list(setting)[1] ?? '');

/** How many of the subscribers are hooks of ours. */
export const hooksIn = ([counts]: readonly Answer[]): number =>
  Number(list(counts)[3] ?? 0) + Number(list(counts)[5] ?? 0);

/** A RESP3 subscriber may send any command. On a replica its writes fail, and its messages reach nobody on the primary. */
export const onlyListens = (line: ClientLine): boolean =>
  hasFlag(line, /P/) && !hasFlag(line, /[btx]/) && /^([ps]?(un)?subscribe|ping)$/.test(fieldOf(line, 'cmd'));

/**
 * The subscribers that a replica serves as well as a primary. It reports an expired or evicted key as deleted, so those to
 * keyspace events must move. Redis does not say who subscribes to what, so every subscriber that may be one moves.
 *
 * `answers`: those to `channelQuestions`, and to `keyspaceChannels` if it was asked.
 */
export function mayStay(
  listed: Answer | undefined,
  answers: readonly Answer[],
  { exceptAt }: KeptSubscribers,
): ClientLine[] {
  const [counts, , channels] = answers;
  const hasEvents = hasKeyspaceEvents(answers);
  const hasEventChannel =
    hasEvents && (channels === undefined || 'error' in channels || list(channels).length > 0);
  const hasLocalChannel = hasEventChannel || Number(list(counts)[1] ?? 0) > 0;
  const leaving = exceptAt.map(canonical);
  return linesOf(listed).filter(
    (line) =>
      onlyListens(line) &&
      !(hasEvents && fieldOf(line, 'psub') !== '0') &&
      !(hasLocalChannel && fieldOf(line, 'sub') !== '0') &&
      !leaving.includes(fieldOf(line, 'laddr').replace(/^\[|\]?:\d+$/g, '')),
  );
}

const canonical = (ip: string): string =>
  isIPv6(ip) ? new SocketAddress({ address: ip, family: 'ipv6' }).address : ip;

export const countCalls: Command = ['info', 'commandstats'];

/** A replica also counts the messages that it passes on. */
export const hasCarriedMessages = (answer: Answer | undefined): boolean =>
  /^cmdstat_s?publish:calls=[1-9]/m.test(textOf(answer));

/** A replica accepts PUBLISH, and delivers the message only to its own subscribers. */
export const isPublisher = (line: ClientLine): boolean =>
  /^s?publish$/.test(fieldOf(line, 'cmd')) && !hasFlag(line, /[MS]/);
