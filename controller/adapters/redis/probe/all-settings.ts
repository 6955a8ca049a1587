import { createHmac, randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { hiddenValuePrefix, settingKind } from '../../../../reconcilers/facts/setting-kinds.ts';
import { bufferLimit } from '../../../../reconcilers/plan/settings/earlier-settings.ts';
import { type Answer, type Command, list } from '../answers.ts';

/** The reply has hundreds of settings. All nodes are read in the same interval of our clock, so that they agree. */
const intervalMs = 10_000;

/** Redis shows these settings under their present names too. */
const earlierSpelling = /slave|_cpulist$/;

/** The controller raises this part of `client-output-buffer-limit` on the primary at times. */
const replicaClass = /(slave|replica)( \d+){3} /;

/** It is random, so that nobody can guess a value from its digest. */
const digestKey = randomBytes(32);

/** Caches the settings that are compared between the nodes, and decides which probes refresh them. */
export class AllSettings {
  static readonly question: Command = ['config', 'GET', '*'];

  #known: Readonly<Record<string, string>> | undefined;
  #last: { readonly connection: object; readonly interval: number } | undefined;

  /** The same object until a setting changes. It holds no secret. */
  get known(): Readonly<Record<string, string>> | undefined {
    return this.#known;
  }

  isDue(connection: object): boolean {
    return this.#last?.connection !== connection || this.#last.interval !== currentInterval();
  }

  take(connection: object, answer: Answer): void {
    // As while Redis loads. The next probe asks again.
    if ('error' in answer) return;
    this.#last = { connection, interval: currentInterval() };
    const words = list(answer);
    const settings: Record<string, string> = {};
    for (let at = 0; at + 1 < words.length; at += 2) {
      const [name = '', value = ''] = [words[at], words[at + 1]];
      if (earlierSpelling.test(name) || settingKind(name) === 'own') continue;
      const compared = name === bufferLimit ? value.replace(replicaClass, '') : value;
      settings[name] = isPlain(name, compared) ? compared : digestOf(compared);
    }
    if (!isDeepStrictEqual(settings, this.#known)) this.#known = settings;
  }
}

const currentInterval = (): number => Math.floor(performance.now() / intervalMs);

/** A module's setting has a dot in its name. Its text may be a secret under any name. */
const isPlain = (name: string, value: string): boolean =>
  (name.includes('.') ? /^(\d{0,5}|yes|no)$/ : /^[\w .$-]{0,200}$/).test(value);

const digestOf = (value: string): string =>
  hiddenValuePrefix + createHmac('sha256', digestKey).update(value).digest('hex').slice(0, 16);
