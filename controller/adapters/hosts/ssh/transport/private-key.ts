import ssh2 from 'ssh2';
import type { Secret } from '../../../../ports/secret.ts';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';

/**
 * Derives the public key, as in authorized_keys. Throws UnderstudyError, naming `place`, if the private key
 * is unusable.
 */
export function publicKeyOf(privateKey: Secret, place: string): string {
  const parsed = ssh2.utils.parseKey(privateKey.reveal());
  if (parsed instanceof Error) {
    const advice = whyUnreadable(privateKey.reveal(), parsed);
    // The library's error is left out, since it may quote the key.
    throw new UnderstudyError('SecretUnavailable', `${place} ${advice}`);
  }
  if (parsed.isPrivateKey()) return `${parsed.type} ${parsed.getPublicSSH().toString('base64')}`;
  throw new UnderstudyError('SecretUnavailable', `${place} holds a public key. Use the private key.`);
}

function whyUnreadable(text: string, { message }: Error): string {
  if (/-----BEGIN (ENCRYPTED )?PRIVATE KEY-----/.test(text))
    return 'holds a key in PKCS#8 format, which is not supported. Convert a copy to OpenSSH format, or create a new key.';
  return /passphrase/i.test(message)
    ? 'has a passphrase. Give the controller a copy without one.'
    : 'holds no private key that can be read. Use one in OpenSSH or PEM format.';
}
