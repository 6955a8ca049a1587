import type { TextPart } from '../../render/wrap.ts';

/** What would happen now if somebody asked for it, or why nothing would. */
type PlannedMove =
  | { readonly ok: true; readonly steps: readonly string[] }
  | { readonly ok: false; readonly words: readonly TextPart[] };

/** What a person who has logged in may ask for. Throws UnderstudyError when it cannot be written down. */
export interface PageRequests {
  plan(key: string, to: string): PlannedMove;
  switchover(key: string, to: string): Promise<void>;
  pause(key: string, isPaused: boolean): Promise<void>;
}
