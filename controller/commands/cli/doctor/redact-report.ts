import { mapStrings, redacted } from '../../../../crd/mask.ts';

/** The fields that hold the hash of a password, and the Redis settings whose value is a secret. */
const secretField = /^(?:hash|passwords|primaryauth)$|-(?:pass|password|secret|token|key)$/;
/** The words with which findings introduce a program's output, which may hold anything, and that output. */
const quotedOutput = /(Its last words:|The log of \S+(?: on \S+)? ends with:).*/s;
/** A shorter secret occurs inside other text by chance. */
const minPartLength = 4;

/** Any word of a fence's command may be a password, so the whole command becomes one value that counts as a secret. */
function joinCommands<Report>(report: Report, found: Set<string>): Report {
  const joined = (field: string, value: unknown): unknown => {
    if (!['command', 'powerOn'].includes(field) || !Array.isArray(value)) return value;
    // This is also how a finding quotes it. A single word is only a program, and may occur in other text.
    const line = value.join(' ');
    if (line.includes(' ')) found.add(line);
    return [line];
  };
  return JSON.parse(JSON.stringify(report, joined));
}

/**
 * Removes what the masker does not know: hashes of passwords, secret settings, the commands of fences and the
 * output of programs. Each secret becomes a number, so that a replay still sees which of them are equal.
 */
export function redactReport<Report>(whole: Report): Report {
  const found = new Set<string>();
  const report = joinCommands(whole, found);
  mapStrings(report, (text, field) => {
    // `passwords: any` stands for `nopass`.
    if (secretField.test(field) && text !== '' && text !== 'any') found.add(text);
    return text;
  });
  const secrets = [...found].sort((one, other) => other.length - one.length);
  const withoutSecret = (text: string, secret: string, at: number): string =>
    text === secret || secret.length >= minPartLength ? text.replaceAll(secret, `[secret ${at + 1}]`) : text;
  return mapStrings(report, (text, field) =>
    field === 'log' ? redacted : secrets.reduce(withoutSecret, text.replace(quotedOutput, `$1 ${redacted}`)),
  );
}
