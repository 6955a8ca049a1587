/** Recognizes secrets by their form, in any field. Each pattern captures the text before a secret, then the secret. */

export const redacted = '[redacted]';

// Matches a URL's scheme, except in the examples of our own messages.
const scheme = /(?<!such as )(?<![\w+.-])[a-z][\w+.-]*:\/\/?(?!user:password@host\/)/.source;
const passwordKey = /(?:password|passwd|pwd|secret|token|api[_-]?key|signature|\bsig) ?= ?(?!'…')/.source;
/** A word, without the quote and punctuation that a sentence puts after it. */
const word = /\S+?(?=["']?[,.;:)]?(?:\s|$))/.source;
/** A password may contain anything, so it ends at the last @ of its clause. A number after the colon is a port. */
const urlPassword = /(?!\d{1,5}\b| )[^\n@]{0,2048}(?:@(?:(?![,.;:)'"] |:\/\/).){0,256})?(?=@)|\S{1,256}(?=@)/
  .source;
const webhook =
  /(?<!such as https:\/\/)(?:hooks\.slack\.com|discord(?:app)?\.com\/api\/webhooks|webhook\.office\.com|hc-ping\.com|ntfy\.sh)\/|:\/\/[^\s/]+\/(?:hooks|api\/push)\//
    .source;

/**
 * Patterns for running text, where a value's end is unknown. A URL may have one slash, if it was normalized as a path.
 */
const textPatterns: readonly RegExp[] = [
  /(-----BEGIN [A-Z ]*PRIVATE KEY-----)((?:\\n|\s)+[\w+/-]{9}.*?(?=-----END|$))/gs,
  new RegExp(`(${scheme}[^\\s:/[]*:)(${urlPassword})`, 'gi'),
  /((?:https?|rediss?):\/\/?)([^\s:/]+)(?=@[^\s@]*(?:\s|$))/gi,
  new RegExp(`(${passwordKey})('(?:\\\\.|[^'\\\\\\n])*'|"[^"\\n]+"|${word})`, 'gi'),
  new RegExp(`(${webhook})(${word})`, 'gi'),
  // Telegram, Slack, Standard Webhooks, ntfy, GitHub and JWT
  /()((?<!\d)\d{5,}:[A-Z][\w-]{29,}|\b(?:xox[a-z]-|whsec_|tk_|gh[pousr]_|eyJ[\w-]{8,}\.)[\w+/=.-]{16,})/g,
];

/** Patterns for one whole value, such as a field or an argument. They would match too much in running text. */
const valuePatterns: readonly RegExp[] = [
  // URL credentials, and user:password@host. A unit name may look like the latter.
  /^([^:]*:\/\/?[^\s:/]*:|[\w./-]*:(?!\/))(.+)(?=@(?!\S*\.(?:service|timer)\b))/gs,
  // YAML has cut the URL at a comma or a comment.
  /^([\w+.-]+:\/\/[^\s:/[]*:)((?!\d+\b)[^@]+)$/g,
  new RegExp(`(${passwordKey})((?!['"]).+?)(?=[\\s;&]+\\w+ ?=|$)`, 'gis'),
  // Any webhook: its path holds a token.
  /(https?:\/\/?[^\s/]+\/)((?=\S{0,256}(?:\w{16}|[a-z]\d+[a-z]|[\da-f]{8}-)).+)/gi,
];

const redact = (text: string, patterns: readonly RegExp[]): string =>
  patterns.reduce((rest, pattern) => rest.replace(pattern, `$1${redacted}`), text);

/** A cheap pre-check: a text that does not match needs no further search. */
const secretHint = /[@=]|:\/|\.(?:com|sh)\/|-----|\d:[A-Z]|xox|sec_|tk_|gh._|eyJ/;

/** Redacts the secrets that are recognizable by their form. Idempotent. */
export const maskText = (text: string): string => (secretHint.test(text) ? redact(text, textPatterns) : text);

/** Like `maskText`, for one whole value. Apply it before the value is truncated, split or quoted. */
export const maskValue = (value: string): string => maskText(redact(value, valuePatterns));

/** The secret parts of one whole value, such as the password of a URL. */
export const secretsIn = (value: string): string[] =>
  [...valuePatterns, ...textPatterns].flatMap((pattern) =>
    [...value.matchAll(pattern)].map(([, , secret = '']) => secret),
  );

/** False for a word, number or address that ordinary text may contain by chance. */
export const isDistinctive = (secret: string): boolean =>
  secret.length >= 16 || (secret.length >= 6 && !/^(?:[A-Za-z ._-]+|[\d.:]+)$/.test(secret));

/**
 * Maps each string in a JSON value; `field` names the field or list that holds it. Unchanged parts keep their identity.
 */
export function mapStrings<T>(value: T, change: (text: string, field: string) => string, field = ''): T {
  if (typeof value === 'string') return change(value, field) as T;
  if (typeof value !== 'object' || value === null) return value;
  const isList = Array.isArray(value);
  let result = value;
  for (const key in value) {
    const item = mapStrings(value[key], change, isList ? field : key);
    if (Object.is(item, value[key])) continue;
    if (result === value) result = Object.assign(isList ? [] : {}, value);
    result[key] = item;
  }
  return result;
}
