/**
 * Formats and parses the mark: a prefix in `masterauth` that says which group a server is in (docs/design/identity.md).
 */
import { createHash } from 'node:crypto';
import type { Endpoint } from '../../../ports/redis-node.ts';

export interface GroupMark {
  readonly groupId: string;
  /** A hash of the server's host and port in that group's spec. */
  readonly addressTag: string;
}

/** deploy/node/replication-login.sh and deploy/local-redis.sh use the same format. */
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
