const escapes: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  s: ' ',
  '\\': '\\',
  '"': '"',
  "'": "'",
};

/** A value in a unit file is invalid. The message continues a sentence that begins with its key. */
export class BadValue extends Error {}

/**
 * Splits a line into words as systemd does (systemd.syntax(7), systemd.service(5)): white space separates words, quotes
 * group them, and C escapes work everywhere. Other shell metacharacters are plain text. Throws BadValue.
 */
export function splitWords(line: string): string[] {
  const words: string[] = [];
  let rest = line.trimStart();
  while (rest !== '') {
    const read = readWord(rest);
    words.push(read.word);
    rest = read.rest.trimStart();
  }
  return words;
}

function readWord(text: string): { word: string; rest: string } {
  let word = '';
  let quote = '';
  let at = 0;
  for (; at < text.length; at += 1) {
    const letter = text.charAt(at);
    if (letter === '\\') {
      const escaped = readEscape(text.slice(at + 1));
      if (escaped === undefined)
        throw new BadValue(`unknown escape ${JSON.stringify(text.slice(at, at + 2))}; write \\\\ for a \\`);
      word += escaped.value;
      at += escaped.length;
    } else if (letter === quote) quote = '';
    else if (quote === '' && (letter === '"' || letter === "'")) quote = letter;
    else if (quote === '' && /\s/.test(letter)) break;
    else word += letter;
  }
  if (quote !== '') throw new BadValue(`the quote ${quote} is not closed`);
  return { word, rest: text.slice(at) };
}

/** Decodes the text after a backslash. Returns the character, and the length of its escape. */
function readEscape(text: string): { value: string; length: number } | undefined {
  const simple = escapes[text.charAt(0)];
  if (simple !== undefined) return { value: simple, length: 1 };
  // Several escaped bytes make one character of UTF-8.
  const [bytes] = /^x[c-fC-F][\da-fA-F](?:\\x[89abAB][\da-fA-F])+/.exec(text) ?? [];
  if (bytes !== undefined)
    return { value: Buffer.from(bytes.replace(/\\?x/g, ''), 'hex').toString(), length: bytes.length };
  const coded = /^(?:x([0-9A-Fa-f]{2})|u([0-9A-Fa-f]{4})|([0-3][0-7]{2}))/.exec(text);
  if (coded === null) return undefined;
  const [all, byte, point, octal] = coded;
  const code = octal === undefined ? Number.parseInt(byte ?? point ?? '', 16) : Number.parseInt(octal, 8);
  return code === 0 ? undefined : { value: String.fromCodePoint(code), length: all.length };
}
