/**
 * How often one server process has written its ACL users to disk, or read them from there. The controller stores the counts
 * after each of its own saves, so different counts show that somebody else has saved or loaded. Redis 6.2 does not count
 * subcommands: there they stay 0.
 */
export interface SaveStamp {
  readonly runId: string;
  readonly configRewrites: number;
  readonly aclSaves: number;
  readonly aclLoads: number;
  /** The ACL file may admit replicas, and the controller's ACL SAVE has failed. */
  readonly hasAclSaveFailed: boolean;
}

export type SaveKind = 'configRewrites' | 'aclSaves';

/** The hex digits after the run ID, in order. Stamps of 0.2.0 have zeros for the two fields in the middle. */
const digits = { configRewrites: 12, hasAclSaveFailed: 1, aclLoads: 5, aclSaves: 6 } as const;

/** A count that no server reaches: the file admits replicas, or may. */
export const unsafeCount = 16 ** digits.aclSaves - 1;

/** From the text of INFO server and INFO commandstats. */
export function stampOfInfo(info: string): SaveStamp {
  const [, loads = 0, failed = 0] = /^cmdstat_acl\|load:calls=(\d+).*?failed_calls=(\d+)/m.exec(info) ?? [];
  return {
    runId: /^run_id:(\w+)/m.exec(info)?.[1] ?? '',
    configRewrites: Number(/^cmdstat_config\|rewrite:calls=(\d+)/m.exec(info)?.[1] ?? 0),
    aclSaves: Number(/^cmdstat_acl\|save:calls=(\d+)/m.exec(info)?.[1] ?? 0) % unsafeCount,
    // A failed load means that somebody is still editing the file.
    aclLoads: (Number(loads) - Number(failed)) % 16 ** digits.aclLoads,
    hasAclSaveFailed: false,
  };
}

/** In the form of a password hash. A disabled ACL user holds it, which outlives the controller and needs no key. */
export function formatStamp(stamp: SaveStamp): string {
  const hex = (field: keyof typeof digits): string =>
    Number(stamp[field]).toString(16).padStart(digits[field], '0');
  return `#${stamp.runId}${hex('configRewrites')}${hex('hasAclSaveFailed')}${hex('aclLoads')}${hex('aclSaves')}`;
}

const stampPattern = new RegExp(
  `^#(\\w+)${Object.values(digits)
    .map((length) => `(\\w{${length}})`)
    .join('')}$`,
);

export function parseStamp(rule: string): SaveStamp {
  const [, runId = '', ...fields] = stampPattern.exec(rule) ?? [];
  const [configRewrites = 0, failure, aclLoads = 0, aclSaves = 0] = fields.map((hex) =>
    Number.parseInt(hex, 16),
  );
  return { runId, configRewrites, aclSaves, aclLoads, hasAclSaveFailed: failure === 1 };
}
