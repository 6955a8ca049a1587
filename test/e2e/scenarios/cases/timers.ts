/** Timers among the group's units, with real systemd. */
import assert from 'node:assert/strict';
import { until } from '../../../support/redis/until.ts';
import { nodeNames, units } from '../group-document.ts';
import { everyWay, type Scenario, type Way } from '../scenario.ts';
import { allFeatures } from '../shipped/features.ts';
import type { Site } from '../shipped/site.ts';
import { Stage } from '../stage.ts';
import { isolatePrimary } from './network.ts';

const once = 'quantshift-once.timer';
const timers = ['quantshift-often.timer', 'quantshift-yearly.timer', once];
const target = 'quantshift-jobs.target';
const job = 'quantshift-settle.service';
const folder = '/etc/systemd/system';
const runs = '/var/lib/quantshift-runs';
const stamp = '/var/lib/systemd/timers/stamp-quantshift-yearly.timer';

/** The first job is always under way, and stops slowly. The second is idle, and seems to have missed a run on every node. */
const unitFiles = `cat >${folder}/quantshift-often.timer <<'END'
[Timer]
OnCalendar=*:*:*
AccuracySec=100ms
Unit=${job}
END
cat >${folder}/${job} <<'END'
[Service]
Type=oneshot
ExecStart=/bin/sh ${runs}.sh
END
cat >${runs}.sh <<'END'
tick() { date +%s%3N >>${runs}; sleep 0.25; }
trap 'for _ in 1 2 3 4 5 6 7 8; do tick; done; exit' TERM
while :; do tick; done
END
printf '[Timer]\\nOnCalendar=yearly\\nPersistent=true\\n' >${folder}/quantshift-yearly.timer
printf '[Service]\\nType=oneshot\\nExecStart=/bin/touch ${runs}.yearly\\n' >${folder}/quantshift-yearly.service
mkdir -p /var/lib/systemd/timers
touch -d '2 years ago' ${stamp}
: >${runs}
systemctl daemon-reload`;

/** A target keeps the timers loaded, so systemd remembers when each was last started. The third is due once, at that second. */
const wantedByTarget = (due: number): string =>
  `printf '[Timer]\\nOnCalendar=@${due}\\nAccuracySec=100ms\\n' >${folder}/${once}
printf '[Service]\\nType=oneshot\\nExecStart=/bin/sh -c "echo run >>${runs}.once"\\n' >${folder}/quantshift-once.service
printf '[Unit]\\nWants=${timers.join(' ')}\\n' >${folder}/${target}
: >${runs}.once
systemctl daemon-reload
systemctl start --job-mode=ignore-dependencies ${target} ${once}`;

const runsOnceOn = async (stage: Stage | Site, node: string): Promise<string> =>
  (await stage.on(node, `cat ${runs}.once`)).trim();

async function listTimers(stage: Stage | Site, names: readonly string[]): Promise<void> {
  const added = names.map((name) => ({ name }));
  if (stage instanceof Stage) {
    stage.edit(['spec', 'units'], [...units.map((name) => ({ name })), ...added]);
    return stage.install();
  }
  const bots = allFeatures(stage.target, stage.timings).spec.units as readonly object[];
  await stage.target.editSpec({ units: [...bots, ...added] });
  await stage.target.updateNodes();
}

/** When the job was at work on that node (ms). The hosts share one clock. */
async function ticksOn(stage: Stage | Site, node: string): Promise<number[]> {
  return (await stage.on(node, `cat ${runs}`)).split('\n').filter(Boolean).map(Number);
}

/** Waits for the job's first tick on that node. */
function jobRuns(stage: Stage | Site, node: string): Promise<number> {
  const first = async () => (await ticksOn(stage, node))[0];
  return until(`${job} runs on ${node}`, first, { timeoutMs: 90_000, everyMs: 250 });
}

/** Waits until the job runs on `to`, and checks that it had ended on `from` before. Clears the record of `from`. */
async function jobMoved(stage: Stage | Site, from: string, to: string): Promise<void> {
  const started = await jobRuns(stage, to);
  assert.match(await stage.on(from, `systemctl show -P ActiveState ${job}`), /^(inactive|failed)$/m);
  const ended = (await ticksOn(stage, from)).at(-1) ?? Number.NaN;
  assert.ok(ended < started, `${job} ran on both nodes for ${ended - started} ms`);
  await stage.on(from, `: >${runs}`);
}

export const timer: Scenario<Way> = {
  name: 'timer',
  about: 'Timers follow the primary. A run under way stops before the next begins, and none is repeated.',
  on: everyWay,
  group: { user: 'understudy' },
  before: (stage) => stage.install(),
  async run(stage, { primary, standby, check }) {
    for (const node of nodeNames) await stage.on(node, unitFiles);
    const due = Math.ceil(Date.now() / 1000) + 12;
    await stage.on(standby, `${wantedByTarget(due)}\nsystemctl stop ${once}`);
    await stage.on(primary, wantedByTarget(due));
    await until('the job that is due once has run', async () => (await runsOnceOn(stage, primary)) !== '', {
      timeoutMs: 60_000,
      everyMs: 250,
    });
    await listTimers(stage, timers);
    await jobRuns(stage, primary);
    await stage.settled(primary);
    const byHand = `systemctl start --no-block ${job} ${timers.join(' ')} || true; sleep 2; cat ${runs}`;
    assert.equal((await stage.on(standby, byHand)).trim(), '', 'the guard let the job start on the standby');

    await stage.switchOver(standby);
    await jobMoved(stage, primary, standby);

    // A shipped installation powers an isolated node off. Here, only its watchdog can stop the job.
    const isCutOff = stage instanceof Stage;
    if (isCutOff) await isolatePrimary(stage, { primary: standby, standby: primary, check });
    else await stage.switchOver(primary);
    await jobMoved(stage, standby, primary);

    await listTimers(stage, []);
    const runsOnce = [await runsOnceOn(stage, primary), await runsOnceOn(stage, standby)];
    assert.deepEqual(runsOnce, ['run', ''], 'a due time was served twice');
    for (const node of nodeNames) {
      const left = `ls -d ${runs}.yearly ${folder}/${job}.d ${folder}/quantshift-yearly.*.d /run/systemd/system/${once}.d/* 2>/dev/null || true`;
      assert.equal((await stage.on(node, left)).trim(), '', `a repeated run or a guard on ${node}`);
      await stage.on(
        node,
        `systemctl stop ${target} ${timers.join(' ')} ${job}
        rm -f ${runs}.once ${folder}/${target} ${folder}/quantshift-once.* /var/lib/systemd/timers/stamp-${once}
        rm ${stamp} ${runs} ${runs}.sh ${folder}/${job} ${folder}/quantshift-often.timer ${folder}/quantshift-yearly.*
        systemctl daemon-reload; systemctl reset-failed ${job} || true`,
      );
    }
    await stage.settled(primary);
    return { primary, mayLose: isCutOff, keepsCopy: isCutOff };
  },
};
