import { type Answer, type Command, list } from '../answers.ts';
import { type ClientLine, fieldOf, hasFlag } from '../client-list.ts';

/** Finds the subscribers that a demotion must disconnect. `pubsub` includes pattern, shard and RESP3 subscribers. */
export const listSubscribers: Command = ['client', 'LIST', 'TYPE', 'pubsub'];
export const killSubscribers: Command = ['client', 'KILL', 'TYPE', 'pubsub'];

/** Counts a pod's hook scripts, which subscribe only as a signal. They are not reported as disconnected subscribers. */
export const countHooks: Command = ['pubsub', 'NUMSUB', '__understudy__:stopping', '__understudy__:unlisted'];

export const hooksIn = (counts: Answer | undefined): number =>
  Number(list(counts)[1] ?? 0) + Number(list(counts)[3] ?? 0);

/** True if a subscriber only listens. With RESP3 it may also block or write, so a demotion must disconnect it first. */
export const onlyListens = (line: ClientLine): boolean =>
  // The flags of CLIENT LIST: P is subscribed, b is blocked, t is tracking keys, and x is inside MULTI.
  hasFlag(line, /P/) && !hasFlag(line, /[btx]/) && /^([ps]?(un)?subscribe|ping)$/.test(fieldOf(line, 'cmd'));
