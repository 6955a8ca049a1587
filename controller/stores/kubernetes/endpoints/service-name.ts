import { createHash } from 'node:crypto';

/** The names of a group's Services. */
export interface ServiceNames {
  readonly primary: string;
  readonly replicas: string;
  /** Headless: DNS knows each node as NODE.NAME-nodes. */
  readonly nodes: string;
  /** The names do not contain the group's full name. */
  readonly shortened: boolean;
}

/** A Service's name is a DNS label (RFC 1035) of at most 63 characters; no suffix is longer than this one. */
const longestStem = 63 - '-replicas'.length;
const hashLength = 8;

/**
 * `NAME-primary`, `NAME-replicas` and `NAME-nodes`, where NAME is the group's name. A name that is too long, begins with a
 * digit or has dots is shortened, and a hash of the full name is added. So no two groups of a namespace share a Service.
 */
export function serviceNames(group: string): ServiceNames {
  const fits = group.length <= longestStem && /^[a-z]([-a-z0-9]*[a-z0-9])?$/.test(group);
  const stem = fits ? group : shortenedStem(group);
  const [primary, replicas, nodes] = [`${stem}-primary`, `${stem}-replicas`, `${stem}-nodes`];
  return { primary, replicas, nodes, shortened: !fits };
}

function shortenedStem(group: string): string {
  const hash = createHash('sha256').update(group).digest('hex').slice(0, hashLength);
  const plain = group.replace(/[^a-z0-9-]/g, '-').replace(/^(?![a-z])/, 'fg-');
  return `${plain.slice(0, longestStem - hashLength - 1).replace(/-+$/, '')}-${hash}`;
}
