import { isUtf8 } from 'node:buffer';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

/** Decodes UTF-8, or UTF-16 with a byte order mark. The mark stays in the text. */
export const decodeText = (bytes: Buffer): string =>
  new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { ignoreBOM: true }).decode(bytes);

/** Edits a file's text in its own encoding. Bytes that are not valid UTF-8 are preserved too. */
export function editBytes(bytes: Buffer, edit: (text: string) => string): Buffer {
  const encoding = getBOMEncoding(bytes);
  if (encoding === 'utf-16be') return Buffer.from(edit(decodeText(bytes)), 'utf16le').swap16();
  if (encoding === 'utf-16le' || isUtf8(bytes))
    return Buffer.from(edit(decodeText(bytes)), encoding ?? 'utf-8');
  const bom = bytes.subarray(0, encoding === null ? 0 : 3);
  return Buffer.concat([bom, Buffer.from(edit(bytes.toString('latin1', bom.length)), 'latin1')]);
}
