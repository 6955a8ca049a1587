import { Secret } from '../../ports/secret.ts';
import type { SecretValue } from '../../ports/secrets.ts';

/** Texts that tools leave in place of a secret that is not there yet, each with a name for messages. */
const placeholders: readonly (readonly [RegExp, string])[] = [
  [/^ENC\[/, 'is still encrypted by sops'],
  [/^\$ANSIBLE_VAULT;/, 'is still encrypted by ansible-vault'],
  [/^\0GITCRYPT/, 'is still encrypted by git-crypt'],
  [/^-----BEGIN (PGP MESSAGE|AGE ENCRYPTED FILE)-----/, 'is still encrypted'],
  [/\{\{.*\}\}|\{%.*%\}|<%.*%>|^\$[{(].*[)}]$/s, 'is a template that nobody has filled in'],
  // $REDIS_PASSWORD, %REDIS_PASSWORD%, @@REDIS_PASSWORD@@, <PASSWORD>
  [/^(\$[A-Z][A-Z0-9_]*|%[A-Z0-9_]+%|@@\w+@@|<[A-Za-z _-]+>)$/, 'is a placeholder that nobody has filled in'],
  // argocd-vault-plugin, vals, and vault-env of Banzai Cloud
  [/^(<path:|ref\+\w+:\/\/|vault:[\w/-]+#)/, 'is a reference that nobody has resolved'],
  [/^(null|undefined|None)$/, 'is no password, but the word that a program writes for nothing'],
];

export const notUtf8 = 'must be saved as UTF-8, and seems to be Latin-1';

/** Detects invalid UTF-8. Keys and certificates may have comments in any encoding; connection strings get a warning. */
export const isBadUtf8 = (text: string, isPassword: boolean): boolean =>
  text.includes('\ufffd') && (isPassword || !/\s|^postg/.test(text.trim()));

/** Returns why a text is not a usable secret (empty, a placeholder, badly encoded), or undefined if it is one. */
export function whyNoSecret(text: string, isPassword: boolean): string | undefined {
  if (text.trim() === '') return 'is empty';
  const known = placeholders.find(([pattern]) => pattern.test(text));
  if (known !== undefined) return known[1];
  if (isBadUtf8(text, isPassword)) return notUtf8;
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for.
  return isPassword && /[\x00-\x1f\x7f]/.test(text)
    ? 'has several lines or control characters, which no password has'
    : undefined;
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

/**
 * The password's variants in white space and byte order mark that a server may have, the one in use first.
 * Usually one.
 */
export function spellingsOf({ current, saved = current, former = [] }: SecretValue): readonly Secret[] {
  const text = saved.reveal();
  const withBom = saved instanceof SavedSecret && saved.hadBom ? `\ufeff${text}` : text;
  const earlier = former.map((one) => one.reveal()).filter((one) => one.trim() === text.trim());
  return [...new Set([current.reveal(), text, text.trim(), withBom, ...earlier])].map(
    (one) => new Secret(one),
  );
}
