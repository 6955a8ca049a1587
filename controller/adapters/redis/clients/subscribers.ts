import { type Answer, type Command, list } from '../answers.ts';
import { type ClientLine, fieldOf, hasFlag } from '../client-list.ts';

/** Finds the subscribers that a demotion must disconnect. `pubsub` includes pattern, shard and RESP3 subscribers. */
export const listSubscribers: Command = ['client', 'LIST', 'TYPE', 'pubsub'];
export const killSubscribers: Command = ['client', 'KILL', 'TYPE', 'pubsub'];

/** Counts the subscriptions of a pod's own hook scripts. They signal by subscribing, and wait for no message. */
export const countHooks: Command = ['pubsub', 'NUMSUB', '__understudy__:stopping', '__understudy__:unlisted'];

export const hooksIn = (counts: Answer | undefined): number =>
  Number(list(counts)[1] ?? 0) + Number(list(counts)[3] ?? 0);

/** True if a subscriber only listens. With RESP3 it may also write or publish, which goes wrong on a replica. */
export const onlyListens = (line: ClientLine): boolean =>
  hasFlag(line, /P/) && !hasFlag(line, /[btx]/) && /^([ps]?(un)?subscribe|ping)$/.test(fieldOf(line, 'cmd'));
