import { Secret } from '../ports/secret.ts';
import type { SecretValue } from '../ports/secrets.ts';

/** The text of a file or Secret in UTF-8 or UTF-16. A UTF-8 byte order mark stays, for `SavedSecret`. */
export function decodeSecret(bytes: Buffer): string {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)];
  return encoding === undefined ? bytes.toString('utf8') : new TextDecoder(encoding).decode(bytes);
}

export const withoutBom = (text: string): string => text.replace(/^\ufeff/, '');

/** A secret without the byte order mark that an editor may have saved with it. */
export class SavedSecret extends Secret {
  readonly hadBom: boolean;

  constructor(text: string) {
    super(withoutBom(text));
    this.hadBom = text !== this.reveal();
  }
}

/** What a server may know this password as, the value in use first. Usually there is only that one. */
export function spellingsOf({ current, saved = current, former = [] }: SecretValue): readonly Secret[] {
  const text = saved.reveal();
  const withBom = saved instanceof SavedSecret && saved.hadBom ? `\ufeff${text}` : text;
  const earlier = former.map((one) => one.reveal()).filter((one) => one.trim() === text.trim());
  return [...new Set([current.reveal(), text, text.trim(), withBom, ...earlier])].map(
    (one) => new Secret(one),
  );
}
