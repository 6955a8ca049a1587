/** A guarded server carries its group's mark in front of the password in `masterauth` (docs/design/identity.md). */
import { createHash } from 'node:crypto';
import type { Endpoint } from '../../../ports/redis-node.ts';

export interface GroupMark {
  readonly groupId: string;
  /** Stands for the address under which that group knows the server. */
  readonly addressTag: string;
}

/** deploy/node/replication-login.sh and deploy/local-redis.sh know this form, too. */
const markPattern = /^understudy-group-([0-9a-f]{16})-([0-9a-f]{8}):/;

export const formatMark = ({ groupId, addressTag }: GroupMark): string =>
  `understudy-group-${groupId}-${addressTag}:`;

export function markIn(masterauth = ''): GroupMark | undefined {
  const [, groupId, addressTag = ''] = markPattern.exec(masterauth) ?? [];
  return groupId === undefined ? undefined : { groupId, addressTag };
}

export const withoutMark = (masterauth: string): string => masterauth.replace(markPattern, '');

export const addressTagOf = ({ host, port }: Endpoint): string =>
  createHash('sha256').update(`${host}:${port}`).digest('hex').slice(0, 8);
