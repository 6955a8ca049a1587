/** Redis crashes and restarts under the start hook, while clients write and keys expire. */
import assert from 'node:assert/strict';
import { keysOf } from '../../../../controller/commands/demo/traffic/acked-keys.ts';
import type { Status } from '../../../../crd/status.ts';
import { isPending } from '../../../../reconcilers/facts/replication/snapshot-comparisons.ts';
import { until } from '../../../support/redis/until.ts';
import { ackedKeys } from '../../lab/bot-log.ts';
import { nodeNames, otherThan, redisUnit } from '../group-document.ts';
import { missingKeys } from '../held-keys.ts';
import { leadsWith } from '../installation.ts';
import { localWriterWarnings } from '../local-clients.ts';
import type { Scenario } from '../scenario.ts';
import { type Stage, twoProbesMs } from '../stage.ts';

const rounds = Number(process.env.UNDERSTUDY_LAB_ROUNDS ?? 1);

const faults = [
  ['crash', 'standby'],
  ['restart', 'standby'],
  ['crash', 'primary'],
  ['restart', 'primary'],
] as const;

/** It runs on both hosts, outside the group, so it writes to any Redis that lets it. */
const sessionWriter = `cat >/root/sessions.sh <<'END'
export REDISCLI_AUTH=$(cat /etc/quantshift/redis-password)
while sleep 0.1; do
  redis-cli -r -1 -i 0.02 EVAL "return redis.call('SET', 'session:' .. table.concat(redis.call('TIME'), '.'), 1, 'EX', 1)" 0
done >/dev/null 2>&1
END
systemd-run --unit sessions sh /root/sessions.sh`;

const infoOf = (stage: Stage, node: string): Promise<string> => stage.lab.redis(node, 'INFO').catch(() => '');

/** Waits until the node's files hold keys with a TTL. Returns its line `run_id`. */
async function saveSessions(stage: Stage, node: string, hasAof: boolean): Promise<string> {
  const wanted = [/,expires=[1-9]/, /aof_rewrite_in_progress:0/, new RegExp(`aof_enabled:${Number(hasAof)}`)];
  const probe = async (): Promise<string | false | undefined> => {
    const info = await infoOf(stage, node);
    if (!wanted.every((pattern) => pattern.test(info))) return false;
    return (hasAof || (await stage.lab.redis(node, 'SAVE')) === 'OK') && /run_id:\w+/.exec(info)?.[0];
  };
  return until(`${node} has saved keys with a TTL`, probe, { everyMs: 250 });
}

/** Status may be older than the fault, so the servers are asked first. */
async function protectedAgain(stage: Stage, oldRunId: string): Promise<Status> {
  const isLinked = async (): Promise<boolean> => {
    const infos = await Promise.all(nodeNames.map((node) => infoOf(stage, node)));
    const areUp = infos.every((info) => info !== '' && !info.includes(oldRunId));
    return areUp && infos.some((info) => info.includes('master_link_status:up'));
  };
  await until('replication is back', isLinked, { timeoutMs: 120_000, everyMs: 250 });
  await stage.written();
  await stage.doneWithin(twoProbesMs);
  const isProtected = leadsWith(await stage.primary(), 'Ready', 'FailoverReady', 'ResyncGuarded');
  return stage.until(
    'the group is protected, and no snapshot is being compared',
    (status) => isProtected(status) && !status.preserved?.some(isPending),
  );
}

/** How many acknowledged writes the primary lacks, of those that are not in `checked` yet. */
async function newlyLost(stage: Stage, checked: Set<string>): Promise<number> {
  const outside = keysOf((await stage.traffic?.report())?.acked ?? []);
  const keys = [...ackedKeys(stage.records()), ...outside].filter((key) => !checked.has(key));
  for (const key of keys) checked.add(key);
  return (await missingKeys(stage.lab, await stage.primary(), keys)).length;
}

const lossesIn = ({ history = [] }: Status): string[] =>
  history
    .filter(({ lostBytes, lostKeys }) => lostBytes || lostKeys)
    .map(({ kind, startTime, lostBytes }) => `${kind} at ${startTime}: ${lostBytes} bytes`);

const snapshotsIn = ({ preserved = [] }: Status): string[] =>
  preserved.map(({ node, path }) => `${node}:${path}`);

const warningsIn = ({ findings = [] }: Status): string[] =>
  findings
    .filter(({ severity, acknowledged }) => severity !== 'info' && acknowledged !== true)
    .map(({ reason, message }) => `${reason}: ${message}`);

export const restartsUnderWrites = (persistence: 'rdb' | 'aof'): Scenario => ({
  name: `restarts-under-writes-${persistence}`,
  about:
    'Either Redis crashes, and restarts cleanly, while keys expire: no warning, no false loss, and a snapshot only after a crash with AOF.',
  group: { user: 'understudy', failover: { stoppedGraceSeconds: 15 } },
  before: async (stage) => {
    if (persistence === 'rdb') stage.edit(['spec', 'redis', 'config', 'appendonly'], 'no');
    stage.edit(['spec', 'acknowledge'], localWriterWarnings);
    await stage.install();
    for (const node of nodeNames) await stage.on(node, sessionWriter);
  },
  run: async (stage) => {
    assert.ok(rounds >= 1, 'UNDERSTUDY_LAB_ROUNDS must be at least 1');
    const checked = new Set<string>();
    for (let round = 1; round <= rounds; round += 1)
      for (const [fault, role] of faults) {
        const primary = await stage.primary();
        const node = role === 'primary' ? primary : otherThan(primary);
        const before = stage.status;
        const runId = await saveSessions(stage, node, persistence === 'aof');
        await stage.written();
        if (fault === 'crash') await stage.crash(node, redisUnit);
        else await stage.on(node, `systemctl restart ${redisUnit}`);
        const after = await protectedAgain(stage, runId);
        const added = (list: (status: Status) => string[]): string[] =>
          list(after).filter((one) => !list(before).includes(one));
        const lost = await newlyLost(stage, checked);
        const problems = warningsIn(after);
        if (lost === 0) problems.push(...added(lossesIn).map((loss) => `a false loss: ${loss}`));
        else if (fault !== 'crash' || role !== 'primary') problems.push(`${lost} writes were lost`);
        if (fault !== 'crash' || persistence !== 'aof')
          problems.push(...added(snapshotsIn).map((place) => `a needless snapshot: ${place}`));
        assert.ok(problems.length === 0, `round ${round}, ${fault} of the ${role}: ${problems.join('\n')}`);
      }
    return { primary: await stage.primary(), mayLose: true };
  },
});
