// Encrypts a task's result for the CLI command that requested it, with one-time X25519 keys and AES-GCM. The result
// travels in status, which many more people can read than run tasks, and may quote journal lines and sinks' responses.
import {
  createCipheriv,
  createDecipheriv,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  type KeyObject,
} from 'node:crypto';
import { deflateSync, inflateSync } from 'node:zlib';
import type { UnderstudyErrorCode } from '../../ports/understudy-error.ts';

export type TaskReply =
  { readonly value: unknown } | { readonly code: UnderstudyErrorCode; readonly message: string };

export function newReplyKeys(): { readonly replyKey: string; readonly privateKey: KeyObject } {
  const { publicKey, privateKey } = generateKeyPairSync('x25519');
  const raw = publicKey.export({ format: 'der', type: 'spki' }).subarray(-32);
  return { replyKey: raw.toString('base64url'), privateKey };
}

function keyAndNonce(privateKey: KeyObject, x: string): [Buffer, Buffer] {
  const publicKey = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'X25519', x } });
  const bytes = Buffer.from(
    hkdfSync('sha256', diffieHellman({ privateKey, publicKey }), '', 'understudy task', 44),
  );
  return [bytes.subarray(0, 32), bytes.subarray(32)];
}

/** Compresses the reply and encrypts it for `replyKey`. undefined if the key is invalid. */
export function seal(reply: TaskReply, replyKey: string): string | undefined {
  try {
    const senderKeys = newReplyKeys();
    const cipher = createCipheriv('aes-256-gcm', ...keyAndNonce(senderKeys.privateKey, replyKey));
    const body = Buffer.concat([
      cipher.update(deflateSync(JSON.stringify(reply))),
      cipher.final(),
      cipher.getAuthTag(),
    ]);
    return `${senderKeys.replyKey}.${body.toString('base64url')}`;
  } catch {
    return undefined;
  }
}

export function unseal(sealed: string, privateKey: KeyObject): TaskReply {
  try {
    const [sender = '', encoded = ''] = sealed.split('.');
    const body = Buffer.from(encoded, 'base64url');
    const cipher = createDecipheriv('aes-256-gcm', ...keyAndNonce(privateKey, sender)).setAuthTag(
      body.subarray(-16),
    );
    return JSON.parse(
      inflateSync(Buffer.concat([cipher.update(body.subarray(0, -16)), cipher.final()])).toString(),
    );
  } catch {
    return { code: 'TaskFailed', message: 'The result in status is damaged. Run the command again.' };
  }
}
