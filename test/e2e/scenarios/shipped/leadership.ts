import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../support/redis/until.ts';
import { otherThan } from '../group-document.ts';
import type { Site } from './site.ts';

const patience = { timeoutMs: 120_000, everyMs: 100 };

export const stateTable = 'understudy.understudy_state';

/** A row that beats is not rewritten: its sequence has the time of its last renewal. */
const renewedAt = `CASE WHEN value->>'beats' IS NULL THEN revision
  ELSE pg_sequence_last_value(to_regclass('understudy.understudy_beat_' || to_hex(hashtext(group_name || '/' || kind)))) END`;
const now = 'extract(epoch FROM clock_timestamp()) * 1000';

async function freshValue<T>({ database }: Site, kind: string, freshMs: number): Promise<T | undefined> {
  const rows = await database
    .query(`SELECT value FROM ${stateTable}
    WHERE kind = '${kind}' AND ${renewedAt} > ${now} - ${freshMs}`)
    .catch(() => []);
  return (rows[0] as { value: T } | undefined)?.value;
}

/** The node whose controller renews the lease, and how often the lease has changed hands. */
export async function leadership(site: Site): Promise<{ leader: string | undefined; transitions: number }> {
  const lease = await freshValue<{ holderIdentity: string; leaseTransitions: number }>(site, 'lease', 2_000);
  return { leader: lease?.holderIdentity.split('_')[0], transitions: lease?.leaseTransitions ?? 0 };
}

export async function untilLeading(site: Site, node: string): Promise<void> {
  await until(`${node} leads`, async () => (await leadership(site)).leader === node, patience);
}

/** Leaves that node's controller leading and the other ready to take over. On the primary, that lasts for 10 s. */
export async function leadFrom(site: Site, node: string, primary: string): Promise<void> {
  const other = otherThan(node);
  if (node === primary) {
    await site.on(other, 'systemctl stop understudy');
    await untilLeading(site, node);
    await site.on(other, 'systemctl start understudy');
  } else {
    await untilLeading(site, node);
    // The usual case is a leader that has already probed the primary.
    await delay(3_000);
  }
  await until(
    `the controller on ${other} reaches both hosts`,
    async () => {
      const member = await freshValue<{ reach: { hosts: string[] }; hasLeft?: true }>(
        site,
        `controller/${other}`,
        2_000,
      );
      return member?.reach.hosts.length === 2 && member.hasLeft !== true;
    },
    patience,
  );
  await untilLeading(site, node);
}
