import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Reason } from '../../../reconcilers/reasons.ts';
import { ackedKeys, type BotRecord, monotonicMs } from '../lab/bot-log.ts';
import type { Lab } from '../lab/lab.ts';
import { groupName, nodeNames, otherThan } from './group-document.ts';
import { missingKeys } from './held-keys.ts';
import { longestPauseMs } from './longest-pause.ts';
import { NightSite } from './patch-night/night-site.ts';
import type { Scenario, Way } from './scenario.ts';
import { Site } from './shipped/site.ts';
import { Stage } from './stage.ts';
import { aborted, type Ending, type Facts, judge, type Verdict } from './verdict.ts';

export interface Played extends Verdict {
  readonly name: string;
  readonly seconds: number;
  /** The longest time for which a bot had no write acknowledged. */
  readonly downMs: number;
  readonly notifications: readonly string[];
  /** The first of `problems`. */
  readonly problem?: string;
}

/** Plays a case and applies the verdict to what happened since it began. */
export async function play(stage: Stage | Site, scenario: Scenario<Way>): Promise<Played> {
  const { lab } = stage;
  const beganMs = monotonicMs();
  const notifications = stage instanceof Site ? stage.notifications : [];
  const earlier = notifications.length;
  const records = (): BotRecord[] =>
    stage.records().map((one) => ({ ...one, events: one.events.filter(({ atMs }) => atMs >= beganMs) }));
  const keyCount = async (node: string) => Number(await lab.redis(node, 'DBSIZE'));
  let window = { from: beganMs, to: beganMs };
  let verdict: Verdict;
  try {
    if (stage instanceof Stage) await start(stage, scenario);
    const primary = await stage.primary();
    const standby = otherThan(primary);
    await stage.replicates(standby);
    const keysBefore = await keyCount(standby);
    // There is no status before the installation.
    const isInSeries = stage instanceof Site && !(stage instanceof NightSite);
    const epochBefore = isInSeries ? (await stage.status()).epoch : 0;
    const verdictOn = async (ending: Ending, isLast: boolean): Promise<Verdict> => {
      const observed = await stage.observe(ending, isLast);
      // Taken first, since reading long records takes longer than the allowed gap between a bot's ticks.
      const atMs = monotonicMs();
      window = { ...window, to: atMs };
      const seen = records();
      const keys = [...ackedKeys(seen), ...(observed.ackedOutside ?? [])];
      const shown = (await stage.log()) + JSON.stringify(notifications);
      const secrets = [readFileSync(lab.passwordFile, 'utf8'), 'secret-of-the-', 'PRIVATE KEY'];
      return judge({
        ...observed,
        ...{ ending, atMs, epochBefore, records: seen, checkedWrites: keys.length },
        roles: await rolesOf(lab),
        lostKeys: (await missingKeys(lab, ending.primary, keys)).filter((key) => !ending.backedUp?.has(key)),
        keyGrowth: (await keyCount(ending.primary)) - keysBefore,
        copies: await copiesOf(lab),
        showsSecret: secrets.some((secret) => shown.includes(secret)),
      });
    };
    const check = async (ending: Ending) => {
      const { ok, problems } = await verdictOn(ending, false);
      assert.ok(ok, problems.join('\n'));
    };
    window = { ...window, from: monotonicMs() };
    const ending = await scenario.run(stage, { primary, standby, check });
    verdict = await verdictOn(ending ?? { primary: await stage.primary() }, true);
  } catch (error) {
    window = { ...window, to: monotonicMs() };
    const problem = error instanceof Error ? error.message : String(error);
    verdict = aborted(problem, records(), stage instanceof Stage ? stage : { status: {} });
  }
  return {
    name: scenario.name,
    ...verdict,
    downMs: Math.round(longestPauseMs(records(), 'acked', window)),
    seconds: Math.round((monotonicMs() - beganMs) / 100) / 10,
    notifications: notifications.slice(earlier).map(({ title }) => title),
    ...(verdict.problems[0] === undefined ? {} : { problem: verdict.problems[0] }),
  };
}

async function start(stage: Stage, scenario: Scenario<Way>): Promise<void> {
  if (scenario.redisRestartsItself !== true) await stage.keepRedisDown();
  await stage.prepareAddress();
  await scenario.before?.(stage);
  stage.startController();
  await stage.settled('ct100');
  await stage.until('the AOFs are complete', ({ internal }) => internal?.firstAofs === undefined);
  await stage.said('FailoverReady', scenario.failoverReady ?? Reason.WouldSucceed);
  await stage.startWriters();
  await stage.traffic?.acked(50);
}

async function rolesOf(lab: Lab): Promise<Facts['roles']> {
  const roles: Record<string, 'primary' | 'replica'> = {};
  for (const node of nodeNames) {
    const role = await lab.redis(node, 'ROLE').catch(() => '');
    if (role !== '') roles[node] = role.startsWith('master') ? 'primary' : 'replica';
  }
  return roles;
}

/** The preserved snapshots of the hosts that are on, each read by redis-check-rdb. */
async function copiesOf(lab: Lab): Promise<Facts['copies']> {
  const copies: Facts['copies'][number][] = [];
  const folder = `/var/lib/understudy/${groupName}/preserved`;
  for (const node of nodeNames.filter((name) => lab.isOn(name))) {
    const outside = join(lab.disk(node), folder);
    const files = existsSync(outside) ? readdirSync(outside) : [];
    for (const file of files.filter((name) => name.endsWith('.rdb'))) {
      const { code, stdout } = await lab.console(node, ['redis-check-rdb', `${folder}/${file}`]);
      // The controller deletes a redundant snapshot in the background, perhaps since the listing.
      if (!existsSync(join(outside, file))) continue;
      const keys = code === 0 ? /(\d+) keys read/.exec(stdout)?.[1] : undefined;
      copies.push({ path: `${node}:${folder}/${file}`, keys: keys === undefined ? undefined : Number(keys) });
    }
  }
  return copies;
}
