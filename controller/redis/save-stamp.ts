/**
 * How often one server process has written its ACL users to disk. The controller stores the counts after each of its own saves,
 * so different counts show that somebody else has saved. Redis 6.2 does not count subcommands: there they stay 0.
 */
export interface SaveStamp {
  readonly runId: string;
  readonly configRewrites: number;
  readonly aclSaves: number;
}

export type SaveKind = Exclude<keyof SaveStamp, 'runId'>;

const digits = 12;

/** A count that no server reaches: the file admits replicas, or may. */
export const unsafeCount = 16 ** digits - 1;

/** From the text of INFO server and INFO commandstats. */
export function stampOfInfo(info: string): SaveStamp {
  return {
    runId: /^run_id:(\w+)/m.exec(info)?.[1] ?? '',
    configRewrites: Number(/^cmdstat_config\|rewrite:calls=(\d+)/m.exec(info)?.[1] ?? 0),
    aclSaves: Number(/^cmdstat_acl\|save:calls=(\d+)/m.exec(info)?.[1] ?? 0),
  };
}

/** In the form of a password hash. A disabled ACL user holds it, which outlives the controller and needs no key. */
export function formatStamp({ runId, configRewrites, aclSaves }: SaveStamp): string {
  const counts = [configRewrites, aclSaves].map((count) => count.toString(16).padStart(digits, '0'));
  return `#${runId}${counts.join('')}`;
}

export function parseStamp(rule: string): SaveStamp {
  return {
    runId: rule.slice(1, -2 * digits),
    configRewrites: Number.parseInt(rule.slice(-2 * digits, -digits), 16),
    aclSaves: Number.parseInt(rule.slice(-digits), 16),
  };
}
