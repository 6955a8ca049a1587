import type { UnitView } from '../../../reconcilers/facts/observation.ts';
import type { ScriptReply } from './script-reply.ts';

/** After this long (ms) they are asked for again: `node install` may have been run. */
const rememberedMs = 10_000;

/** Units for which an installed script of an older version refuses a whole look: looks go on without them. */
export class RefusedUnits {
  readonly #names = new Set<string>();
  #since = 0;

  /** Whether the reply refuses one of `asked`, which it names first: `NotAllowed bot.service is not set up …`. */
  note(reply: ScriptReply, asked: readonly string[]): boolean {
    if (reply.kind !== 'refused' || reply.reason !== 'NotAllowed') return false;
    const [name = ''] = reply.message.split(' ');
    if (!asked.includes(name)) return false;
    if (this.#names.size === 0) this.#since = performance.now();
    this.#names.add(name);
    return true;
  }

  without(units: readonly string[]): readonly string[] {
    if (performance.now() - this.#since > rememberedMs) this.#names.clear();
    return units.filter((name) => !this.#names.has(name));
  }
}

/** A unit that could not be looked at. */
export const refusedView = (name: string): UnitView => ({
  name,
  state: 'unknownUnit',
  result: 'success',
  restarts: 0,
  enabledAtBoot: false,
  restartsItself: false,
  notSetUp: true,
});
