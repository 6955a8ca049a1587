import { isUtf8 } from 'node:buffer';

type Encoding = 'utf8' | 'utf16le' | 'utf16be' | 'latin1';

/** YAML 1.2, section 5.2: a byte order mark, or the zero byte of a first ASCII character, identifies UTF-16. */
function encodingOf(bytes: Buffer): Encoding {
  const [first, second] = bytes;
  if (bytes.length % 2 === 0) {
    if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf16le';
    if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf16be';
  }
  return isUtf8(bytes) ? 'utf8' : 'latin1';
}

/** Decodes a file in UTF-8 or UTF-16. The byte order mark stays in the text. */
export function decodeText(bytes: Buffer): string {
  const encoding = encodingOf(bytes);
  if (encoding === 'utf16be') return Buffer.from(bytes).swap16().toString('utf16le');
  return bytes.toString(encoding === 'latin1' ? 'utf8' : encoding);
}

/** Edits a file's text in its own encoding. Bytes that are not valid UTF-8 are preserved too. */
export function editBytes(bytes: Buffer, edit: (text: string) => string): Buffer {
  const encoding = encodingOf(bytes);
  if (encoding === 'utf16be') return Buffer.from(edit(decodeText(bytes)), 'utf16le').swap16();
  if (encoding !== 'latin1') return Buffer.from(edit(bytes.toString(encoding)), encoding);
  const bom = bytes.subarray(0, bytes.toString('utf8', 0, 3) === '\uFEFF' ? 3 : 0);
  return Buffer.concat([bom, Buffer.from(edit(bytes.toString(encoding, bom.length)), encoding)]);
}
