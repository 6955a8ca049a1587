import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { ackedKeys, type BotRecord, monotonicMs, overlapMs } from '../lab/bot-log.ts';
import { botNames } from './bots.ts';
import { otherThan, type Site } from './site.ts';

export interface Roles {
  readonly primary: string;
  readonly standby: string;
}

/** Something that happens to the installation. Each leaves it healthy, with either node as primary. */
export interface SiteEvent {
  readonly name: string;
  readonly isInShortRun: boolean;
  /** Writes acknowledged during the event may be missing afterwards. */
  readonly mayLoseWrites?: true;
  play(site: Site, roles: Roles): Promise<void>;
}

export interface EventResult {
  readonly name: string;
  readonly ok: boolean;
  /** How long any bot worked on both nodes. */
  readonly overlapMs: number;
  /** The longest time for which a bot had no write acknowledged. They write every 25 ms. */
  readonly downMs: number;
  readonly seconds: number;
  readonly notifications: readonly string[];
  readonly problem?: string;
}

/** Plays the event, and checks what must hold for every one. */
export async function playEvent(site: Site, event: SiteEvent): Promise<EventResult> {
  const from = monotonicMs();
  const earlier = site.notifications.length;
  const records = () =>
    site.bots
      .records()
      .map((record) => ({ ...record, events: record.events.filter(({ atMs }) => atMs >= from) }));
  const orderCount = async (node: string) => Number(await site.lab.redis(node, 'LLEN', 'orders:equity'));
  let failure: { problem: string } | undefined;
  try {
    const primary = await site.primary();
    const standby = otherThan(primary);
    await site.untilReplicating(standby);
    const replicated = await orderCount(standby);
    await event.play(site, { primary, standby });
    const successor = await site.primary();
    await site.bots.untilWriting(successor);
    assert.equal(overlapMs(records()), 0, 'a bot worked on both nodes');
    assert.ok((await orderCount(successor)) > replicated, 'earlier orders are gone');
    if (event.mayLoseWrites !== true) await checkNothingLost(site, successor, records());
    const refusals = records().flatMap(({ events }) =>
      events.filter(({ detail }) => /WRONGPASS|NOAUTH/.test(detail)),
    );
    assert.equal(refusals.length, 0, 'a bot could not log in');
    await checkNoSecretShown(site);
  } catch (error) {
    failure = { problem: error instanceof Error ? error.message : String(error) };
  }
  const to = monotonicMs();
  const seen = records();
  const gapOf = (name: string) =>
    longestGap(
      seen.filter(({ bot }) => bot === name),
      from,
      to,
    );
  return {
    name: event.name,
    ok: failure === undefined,
    overlapMs: Math.ceil(overlapMs(seen)),
    downMs: Math.round(Math.max(...botNames.map(gapOf))),
    seconds: Math.round((to - from) / 1_000),
    notifications: site.notifications.slice(earlier).map(({ title }) => title),
    ...failure,
  };
}

function longestGap(records: readonly BotRecord[], from: number, to: number): number {
  const acked = records.flatMap(({ events }) =>
    events.filter(({ kind }) => kind === 'acked').map(({ atMs }) => atMs),
  );
  const times = [from, ...acked, to].sort((one, other) => one - other);
  return times.reduce((longest, time, at) => Math.max(longest, time - (times[at - 1] ?? time)), 0);
}

async function checkNothingLost(
  { lab }: Site,
  primary: string,
  records: readonly BotRecord[],
): Promise<void> {
  for (const bot of botNames) {
    const stored = new Set((await lab.redis(primary, 'LRANGE', `orders:${bot}`, '0', '-1')).split('\n'));
    const lost = ackedKeys(records.filter((one) => one.bot === bot)).filter((order) => !stored.has(order));
    assert.equal(lost.length, 0, `${lost.length} acknowledged orders of ${bot} are lost`);
  }
}

async function checkNoSecretShown({ lab, target, notifications }: Site): Promise<void> {
  const shown = (await target.log()) + JSON.stringify(notifications);
  for (const secret of [readFileSync(lab.passwordFile, 'utf8'), 'secret-of-the-', 'PRIVATE KEY'])
    assert.ok(!shown.includes(secret), 'the log or a notification shows a secret');
}
