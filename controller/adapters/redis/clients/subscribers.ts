import { type Answer, type Command, list } from '../answers.ts';
import { type ClientLine, fieldOf, hasFlag } from '../client-list.ts';

/** The type includes subscribers to patterns and to shard channels, and RESP3 connections with a subscription. */
export const listSubscribers: Command = ['client', 'LIST', 'TYPE', 'pubsub'];
export const killSubscribers: Command = ['client', 'KILL', 'TYPE', 'pubsub'];

/** Counts a pod's hooks, which subscribe too but wait for no message. */
export const countHooks: Command = ['pubsub', 'NUMSUB', '__understudy__:stopping', '__understudy__:unlisted'];

export const hooksIn = (counts: Answer | undefined): number =>
  Number(list(counts)[1] ?? 0) + Number(list(counts)[3] ?? 0);

/** False for a RESP3 subscriber that sends other commands. On a replica its writes fail and messages miss the primary. */
export const onlyListens = (line: ClientLine): boolean =>
  hasFlag(line, /P/) && !hasFlag(line, /[btx]/) && /^([ps]?(un)?subscribe|ping)$/.test(fieldOf(line, 'cmd'));
