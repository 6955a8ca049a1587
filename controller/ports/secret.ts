import { existsSync } from 'node:fs';
import { unescape as unescapeUrl } from 'node:querystring';
import { inspect } from 'node:util';
import { isDistinctive, mapStrings, maskText, redacted, secretsIn } from '../../crd/mask.ts';

/** A password or key that no log, error, status or inspection shows. Only `reveal` gives it out. */
export class Secret {
  readonly #value: string;

  constructor(value: string) {
    this.#value = value;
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

/** Removes secrets from text that leaves the process: those that it was told of, and those that their form gives away. */
export class Masker {
  /** The longest first, since one may contain another. */
  #known: readonly string[] = [];

  /** Adds a secret that was read, and its secret parts, such as the password of a URL. */
  add(secret: Secret): void {
    const value = secret.reveal().trim();
    this.#add([value, ...secretsIn(value)]);
  }

  /** Adds the secret parts of a command line, and a literal where a `--…-from` file belongs. */
  addArguments(args: readonly string[]): void {
    const words = args.flatMap((arg) => /^(--[a-z-]+)=(.*)$/s.exec(arg)?.slice(1) ?? arg);
    const isLiteral = (word: string, at: number): boolean =>
      /^--[a-z-]+-from$/.test(words[at - 1] ?? '') && !/^\.{0,2}\/|\.[a-z]+$/.test(word) && !existsSync(word);
    this.#add([...words.flatMap(secretsIn), ...words.filter(isLiteral)]);
  }

  /** A JSON document is masked string by string, so it stays valid. */
  mask(text: string): string {
    const maskString = (one: string): string =>
      maskText(this.#known.reduce((rest, secret) => rest.replaceAll(secret, redacted), one));
    try {
      const document: unknown = text.startsWith('{"') ? JSON.parse(text) : undefined;
      if (document === undefined) return maskString(text);
      const safe = mapStrings(document, maskString);
      return safe === document ? text : JSON.stringify(safe) + text.slice(text.trimEnd().length);
    } catch {
      return maskString(text);
    }
  }

  #add(secrets: readonly string[]): void {
    const spellings = secrets.flatMap((one) => [one, unescapeUrl(one), JSON.stringify(one).slice(1, -1)]);
    const added = new Set(spellings.filter((one) => isDistinctive(one) && !this.#known.includes(one)));
    if (added.size > 0) this.#known = [...this.#known, ...added].sort((a, b) => b.length - a.length);
  }
}
