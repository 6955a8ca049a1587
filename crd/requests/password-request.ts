import { z } from 'zod';
import { utcTime } from '../field-formats.ts';
import type { Parsed } from '../parsed.ts';

export interface PasswordRequest {
  /** SHA-256 of a random password, as Redis stores it. */
  readonly hash: string;
  /** When it was submitted, in ms. */
  readonly at: number;
  readonly isCancelled: boolean;
}

/** Reads the value of `understudy.dev/new-password`. The problem never quotes it: it might be the password itself. */
export function parsePasswordRequest(value: string): Parsed<PasswordRequest> {
  const [, hash, time = '', cancel] = /^sha256:([0-9a-f]{64}) (\S+Z)( cancel)?$/.exec(value) ?? [];
  const at = Date.parse(time);
  if (hash !== undefined && !Number.isNaN(at))
    return { ok: true, value: { hash, at, isCancelled: cancel !== undefined } };
  const problem = 'must be "sha256:HASH TIME". To change the password, run: understudy rotate-password';
  return { ok: false, problem };
}

export const formatPasswordRequest = ({ hash, at, isCancelled }: PasswordRequest): string =>
  `sha256:${hash} ${new Date(at).toISOString()}${isCancelled ? ' cancel' : ''}`;

export const newPasswordStatus = z
  .strictObject({
    hash: z.string().describe('SHA-256 of the password'),
    step: z
      .enum(['Adding', 'Added', 'InUse', 'Removing', 'Removed'])
      .describe(
        'Added: every node accepts it. InUse: the secret has changed. Removed: the request failed or was cancelled',
      ),
    stepTime: utcTime,
    message: z.string().optional().describe('Why it is removed'),
  })
  .describe('The request to accept a new password, which precedes the change of the secret');

export type NewPassword = z.infer<typeof newPasswordStatus>;
