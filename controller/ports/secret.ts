import { existsSync } from 'node:fs';
import { unescape as unescapeUrl } from 'node:querystring';
import { inspect } from 'node:util';
import { isDistinctive, mapStrings, maskText, redacted, secretsIn } from '../../crd/mask.ts';

/** Every secret that this process has seen, the longest first. It is shared, as stdout and stderr are. */
let known: ReadonlySet<string> = new Set();

function remember(secrets: readonly string[]): void {
  const spellings = secrets.flatMap((secret) => [
    secret,
    unescapeUrl(secret),
    JSON.stringify(secret).slice(1, -1),
  ]);
  const added = spellings.filter((one) => isDistinctive(one) && !known.has(one));
  if (added.length > 0) known = new Set([...known, ...added].sort((one, other) => other.length - one.length));
}

/** Remembers the secrets in a command line: parts of its arguments, and a literal where a `--…-from` file belongs. */
export function rememberArguments(args: readonly string[]): void {
  const words = args.flatMap((arg) => /^(--[a-z-]+)=(.*)$/s.exec(arg)?.slice(1) ?? arg);
  const isLiteral = (word: string, at: number): boolean =>
    /^--[a-z-]+-from$/.test(words[at - 1] ?? '') && !/^\.{0,2}\/|\.[a-z]+$/.test(word) && !existsSync(word);
  remember([...words.flatMap(secretsIn), ...words.filter(isLiteral)]);
}

const maskString = (text: string): string =>
  maskText([...known].reduce((rest, secret) => rest.replaceAll(secret, redacted), text));

/** Removes secrets, by value and by form, from text that leaves the process. A JSON document stays valid. */
export function masked(text: string): string {
  if (!text.startsWith('{"')) return maskString(text);
  try {
    const document: unknown = JSON.parse(text);
    const safe = mapStrings(document, maskString);
    return safe === document ? text : JSON.stringify(safe) + text.slice(text.trimEnd().length);
  } catch {
    return maskString(text);
  }
}

/** A password or key that no log, error, status or inspection shows. Only `reveal` gives it out. */
export class Secret {
  readonly #value: string;

  constructor(value: string) {
    this.#value = value;
    remember([value.trim(), ...secretsIn(value.trim())]);
  }

  /** The value itself: hand it straight to the library that needs it. */
  reveal(): string {
    return this.#value;
  }

  /** Takes the value out of a text that somebody else wrote, such as a server's error message. */
  redact(text: string): string {
    return this.#value === '' ? text : text.replaceAll(this.#value, redacted);
  }

  toString(): string {
    return redacted;
  }

  toJSON(): string {
    return redacted;
  }

  [inspect.custom](): string {
    return redacted;
  }
}
