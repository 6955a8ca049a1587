/** Control characters, line separators, and the marks that reorder the text around them. */
const unsafe = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;
const shortEscapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

const hex = (code: number, digits: number): string => code.toString(16).padStart(digits, '0');

/** Escapes one character. From DEL upwards the form is also valid in JSON, since JSON.stringify leaves those alone. */
function escaped(character: string): string {
  const code = character.charCodeAt(0);
  return shortEscapes[character] ?? (code < 0x20 ? `\\x${hex(code, 2)}` : `\\u${hex(code, 4)}`);
}

/** Escapes untrusted text into one line that a terminal never interprets. Bytes that are not UTF-8 appear as `\xff`. */
export function terminalText(value: string | Buffer): string {
  const text = value.toString();
  if (typeof value === 'string' || value.equals(Buffer.from(text))) return text.replace(unsafe, escaped);
  return terminalText(
    value.toString('latin1').replace(/[\x7f-\xff]/g, (one) => `\\x${hex(one.charCodeAt(0), 2)}`),
  );
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: the sequences of `Paint` begin with ESC
const layoutAndColours = /([\n\t]|\x1b\[(?:1|2|22|3[1239])m)/;

/**
 * Like `terminalText`, for a command's whole output: line breaks and tabs stay, and so do our colours if they are on.
 */
export const terminalOutput = (text: string, hasColours: boolean): string =>
  text
    .split(hasColours ? layoutAndColours : /([\n\t])/)
    .map((part, at) => (at % 2 === 0 ? terminalText(part) : part))
    .join('');
