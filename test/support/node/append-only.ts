/** The AOF of a simulated Redis that is turned on and off at run time. */
import type { ServerView } from '../../../reconcilers/facts/observation.ts';
import { type Data, emptyData } from './history.ts';

export interface AppendOnly {
  /** It keeps a complete append-only file. */
  appendOnly: boolean;
  /** When (ms) the rewrite began that is to give it one. */
  firstAofSince: number | undefined;
  /** Its last rewrite has failed. Turning the AOF off does not clear that. */
  hasRewriteFailed: boolean;
  /** No rewrite succeeds. */
  rewritesFail: boolean;
}

export const withoutAof: AppendOnly = {
  appendOnly: false,
  firstAofSince: undefined,
  hasRewriteFailed: false,
  rewritesFail: false,
};

interface Server extends AppendOnly {
  readonly name: string;
  readonly data: Data;
  readonly saveMs: number;
  readonly savedConfig: Record<string, string>;
  snapshot: Data;
}

/** CONFIG SET appendonly. */
export function switchAof(server: Server, isOn: boolean, now: number): void {
  server.appendOnly &&= isOn;
  server.firstAofSince = isOn && !server.appendOnly ? (server.firstAofSince ?? now) : undefined;
}

/** Redis repeats a first rewrite until one succeeds. */
export function endFirstAof(server: Server, now: number): void {
  if (server.firstAofSince === undefined || now < server.firstAofSince + server.saveMs) return;
  server.hasRewriteFailed = server.rewritesFail;
  server.appendOnly = !server.rewritesFail;
  server.firstAofSince = server.rewritesFail ? now : undefined;
}

/** Decides what the next process loads. With `appendonly yes` it ignores the RDB, even if there is no AOF. */
export function leaveFiles(server: Server): void {
  const { appendonly = server.appendOnly ? 'yes' : 'no' } = server.savedConfig;
  if (appendonly === 'yes')
    server.snapshot = server.appendOnly ? server.data : emptyData(`${server.name}-none`);
  server.appendOnly = appendonly === 'yes';
  server.firstAofSince = undefined;
  server.hasRewriteFailed = false;
}

type AofView = Pick<
  ServerView,
  'aofBytes' | 'aofBaseBytes' | 'isAofRewriting' | 'isAofRewriteFailing' | 'childSeconds'
>;

/** INFO persistence; what is in the file beside the writes is passed over. */
export function aofView({ data, appendOnly, firstAofSince, hasRewriteFailed }: Server, now: number): AofView {
  if (firstAofSince === undefined) return appendOnly ? { aofBytes: data.offset, aofBaseBytes: 0 } : {};
  const childSeconds = Math.floor((now - firstAofSince) / 1000);
  return {
    aofBytes: 0,
    isAofRewriting: true,
    childSeconds,
    ...(hasRewriteFailed && { isAofRewriteFailing: true }),
  };
}
