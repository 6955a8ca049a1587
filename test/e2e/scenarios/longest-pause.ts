import { longestGap, type Window } from '../../../controller/commands/demo/traffic/gap.ts';
import type { BotEventKind, BotRecord } from '../lab/bot-log.ts';

/**
 * The longest time in which a bot did nothing of the kind on any host, within the window or else between
 * its first and its last. The largest of all bots; 0 for bots that never did it.
 */
export function longestPauseMs(records: readonly BotRecord[], kind: BotEventKind, window?: Window): number {
  const bots = [...new Set(records.map(({ bot }) => bot))];
  return Math.max(
    0,
    ...bots.map((bot) => {
      const times = records
        .filter((record) => record.bot === bot)
        .flatMap(({ events }) => events.filter((event) => event.kind === kind).map(({ atMs }) => atMs))
        .sort((one, other) => one - other);
      const [from, to] = [window?.from ?? times[0], window?.to ?? times.at(-1)];
      return from === undefined || to === undefined ? 0 : longestGap(times, { from, to }).gapMs;
    }),
  );
}
