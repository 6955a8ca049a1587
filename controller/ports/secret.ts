import { existsSync } from 'node:fs';
import { unescape as unescapeUrl } from 'node:querystring';
import { inspect } from 'node:util';
import { isDistinctive, mapStrings, maskText, redacted, secretsIn } from '../../crd/mask.ts';

/** Shorter secrets are not searched for in a server's reply, because they occur in ordinary text by chance. */
const minSecretChars = 4;
const minBase64Chars = 5;
const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** Returns the secret as it is, and as escaped in a URL, a form, JSON or HTML. */
function spellingsOf(secret: string): string[] {
  const [inUrl, inJson] = [encodeURIComponent(secret.toWellFormed()), JSON.stringify(secret).slice(1, -1)];
  return [
    secret,
    inUrl,
    inUrl.replaceAll('%2F', '/'),
    inUrl.replace(/%../g, (one) => one.toLowerCase()),
    new URLSearchParams({ '': secret }).toString().slice(1),
    inJson,
    inJson.replaceAll('/', '\\/'),
    secret.replace(/[&<>"']/g, (one) => entities[one] ?? one),
  ];
}

/** Returns the fragments by which the secret shows inside a longer base64 text, for each of its three alignments. */
const base64PartsOf = (secret: string): string[] =>
  [0, 1, 2].flatMap((offset) => {
    const bytes = Buffer.from(' '.repeat(offset) + secret);
    const [start, end] = [Math.ceil((offset * 4) / 3), Math.floor((bytes.length * 4) / 3)];
    if (end - start < minBase64Chars) return [];
    return [
      ...spellingsOf(bytes.toString('base64').slice(start, end)),
      bytes.toString('base64url').slice(start, end),
    ];
  });

const formsOf = (text: string): string[] => [...new Set([...spellingsOf(text), ...base64PartsOf(text)])];

/** Returns a function that removes these secrets from a text, in every encoding. */
function redactorFor(secrets: readonly string[]): (text: string) => string {
  // The longest first, since one may contain another.
  const spellings = [...new Set(secrets.flatMap(spellingsOf))].sort((a, b) => b.length - a.length);
  const parts = [...new Set(secrets.flatMap(base64PartsOf))];
  const hasPart = (text: string): boolean => parts.some((part) => text.includes(part));
  return (text) =>
    spellings.reduce(
      (rest, spelling) => rest.replaceAll(spelling, redacted),
      hasPart(text)
        ? text.replace(/(?:[\w+/%-]|\\\/)+={0,2}/g, (run) => (hasPart(run) ? redacted : run))
        : text,
    );
}

/** The secrets that a client sends for the login of a URL. A user without a password is a token. */
export const loginOf = ({ username, password }: URL): string[] => [
  password || username,
  `${username}:${password}`,
];

const proxyLogins = (): string[] =>
  Object.entries(process.env).flatMap(([name, value = '']) => {
    const url = /_proxy$/i.test(name) && URL.parse(value.includes('://') ? value : `http://${value}`);
    return url ? loginOf(url) : [];
  });

/**
 * Redacts from a server's reply the secrets that were sent to it or to a proxy. Apply it before truncating the reply.
 */
export function redactReply(reply: string, sent: readonly string[]): string {
  const secrets = [...sent, ...proxyLogins()].flatMap((one) => [one, unescapeUrl(one)]);
  return redactorFor(secrets.filter(({ length }) => length >= minSecretChars))(reply);
}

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
    return this.#value === '' ? text : redactorFor([this.#value])(text);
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

/** How long (ms) an unused secret stays masked after it was last seen. Longer than any task that may still hold it. */
const unusedMs = 86_400_000;

const withParts = (secret: string): string[] => [secret.trim(), ...secretsIn(secret.trim())];
const withDecoded = (secrets: readonly string[]): string[] =>
  secrets.flatMap((one) => [one, unescapeUrl(one)]);

interface KnownSecret {
  readonly holders: Set<object>;
  readonly forms: readonly string[];
  usedAt: number;
}

/** A hash of the three characters at this position. No form of a known secret is shorter. */
const prefixAt = (text: string, at: number): number =>
  (text.charCodeAt(at) << 14) ^ (text.charCodeAt(at + 1) << 7) ^ text.charCodeAt(at + 2);

/** Returns a function that lists the secrets in a text. It reads the text once, however many secrets there are. */
function secretFinder(known: ReadonlyMap<string, KnownSecret>): (text: string) => Map<string, KnownSecret> {
  const all = [...known].flatMap(([secret, use]) => use.forms.map((form) => ({ form, secret, use })));
  const index = Map.groupBy(all, ({ form }) => prefixAt(form, 0));
  return (text) => {
    const found = new Map<string, KnownSecret>();
    for (let at = 0; at + minSecretChars <= text.length; at += 1) {
      const candidates = index.get(prefixAt(text, at));
      if (candidates === undefined) continue;
      for (const { form, secret, use } of candidates) if (text.startsWith(form, at)) found.set(secret, use);
    }
    return found;
  };
}

/** Removes secrets from text that leaves the process: those that were added, and those recognisable by their form. */
export class Masker {
  readonly #known = new Map<string, KnownSecret>();
  readonly #now: () => number;
  #find: ReturnType<typeof secretFinder> | undefined;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /**
   * Registers a secret and its secret parts, such as a URL's password. Without a `holder` (its user) it never expires.
   */
  add(secret: Secret, holder: object = this): void {
    this.#add(withParts(secret.reveal()), holder);
  }

  /** Releases the holder's other secrets, and forgets those that have long been unused. */
  keepOnly(holder: object, inUse: readonly string[]): void {
    const kept = new Set(withDecoded(inUse.flatMap(withParts)));
    for (const [secret, use] of this.#known) {
      if (!kept.has(secret) && use.holders.delete(holder)) use.usedAt = this.#now();
      if (use.holders.size > 0 || this.#now() - use.usedAt < unusedMs) continue;
      this.#known.delete(secret);
      this.#find = undefined;
    }
  }

  /** Registers the secrets in a command line, including one typed in place of the file name of a `--…-from` option. */
  addArguments(args: readonly string[]): void {
    const tokens = args.flatMap((arg) => /^(--[a-z-]+)=(.*)$/s.exec(arg)?.slice(1) ?? arg);
    const isLiteral = (word: string, at: number): boolean =>
      /^--[a-z-]+-from$/.test(tokens[at - 1] ?? '') &&
      !/^\.{0,2}\/|\.[a-z]+$/.test(word) &&
      !existsSync(word);
    this.#add([...tokens.flatMap(secretsIn), ...tokens.filter(isLiteral)], this);
  }

  /** Redacts all secrets in the text. A JSON document is masked string by string, so it stays valid. */
  mask(text: string): string {
    const maskString = (one: string): string => {
      this.#find ??= secretFinder(this.#known);
      const found = this.#find(one);
      for (const use of found.values()) use.usedAt = this.#now();
      return maskText(found.size === 0 ? one : redactorFor([...found.keys()])(one));
    };
    try {
      const document: unknown = text.startsWith('{"') ? JSON.parse(text) : undefined;
      if (document === undefined) return maskString(text);
      const safe = mapStrings(document, maskString);
      return safe === document ? text : JSON.stringify(safe) + text.slice(text.trimEnd().length);
    } catch {
      return maskString(text);
    }
  }

  #add(secrets: readonly string[], holder: object): void {
    for (const secret of withDecoded(secrets).filter(isDistinctive)) {
      const use = this.#known.get(secret) ?? { holders: new Set(), forms: formsOf(secret), usedAt: 0 };
      use.holders.add(holder);
      if (!this.#known.has(secret)) this.#find = undefined;
      this.#known.set(secret, use);
    }
  }
}
