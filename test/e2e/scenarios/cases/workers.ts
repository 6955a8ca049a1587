/** Workers that exit after each batch, with real systemd. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { nodeNames, units } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';

const batch = (code: number): string => `ExecStart=/bin/sh -c "echo >>/run/%N.runs; sleep 3; exit ${code}"`;
const endless = 'ExecStart=/bin/sh -c "echo >>/run/%N.runs; exec sleep 600"';

const workers: Readonly<Record<string, readonly string[]>> = {
  always: [batch(0), 'Restart=always'],
  pauses: [batch(75), 'Restart=always', 'RestartSec=2', 'SuccessExitStatus=TEMPFAIL'],
  stops: [batch(0), 'Restart=on-failure'],
  limited: [endless, 'Restart=always', 'RuntimeMaxSec=4'],
  expires: [endless, 'RuntimeMaxSec=4'],
};
const names = Object.keys(workers);

export const recyclingWorkers: Scenario = {
  name: 'recycling-workers',
  about:
    'Workers that exit cleanly raise no alarm and survive a switchover. One that crashes as fast rolls it back.',
  group: { user: 'understudy' },
  async before(stage) {
    for (const node of nodeNames)
      for (const [name, lines] of Object.entries(workers))
        await stage.on(
          node,
          `printf '%s\\n' '[Service]' '${lines.join("' '")}' >/etc/systemd/system/${name}.service`,
        );
    stage.edit(
      ['spec', 'units'],
      [...units, ...names.map((name) => `${name}.service`)].map((name) => ({ name })),
    );
    stage.edit(['spec', 'switchover', 'trialSeconds'], 10);
    await stage.install();
  },
  async run(stage, { primary, standby }) {
    await stage.switchOver(standby);
    const readySince = async () =>
      (await stage.settled(standby)).conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
    const since = await readySince();
    await delay(20_000);
    assert.equal(await readySince(), since);
    for (const name of names)
      assert.ok(Number(await stage.on(standby, `wc -l </run/${name}.runs`)) >= 4, name);

    await stage.dropIn(
      primary,
      'always.service',
      '[Service]\nExecStart=\nExecStart=/bin/sh -c "sleep 3; exit 1"\n',
    );
    await stage.understudy('switchover', primary);
    const { failedAttempt } = await stage.until(
      'the primary is back',
      ({ currentPrimary, transition }) => currentPrimary === standby && transition === undefined,
    );
    assert.equal(failedAttempt?.reason, Reason.UnitsNotRunning);
    assert.match(failedAttempt.message, /^always\.service did not stay up/);
    await stage.switchOver(standby);
    // The verdict wants an idle controller.
    stage.edit(
      ['spec', 'units'],
      units.map((name) => ({ name })),
    );
    return { primary: standby };
  },
};

const forky = 'forky.service';
const forkyUnit = [
  '[Service]',
  'KillMode=process',
  'ExecStart=/bin/sh -c "sleep 7001 & exec sleep 7002"',
].join("' '");

export const leftoverProcesses: Scenario = {
  name: 'leftover-processes',
  about: 'The child of a program with KillMode=process outlives no hold, crash, stop by hand or switchover.',
  group: { user: 'understudy' },
  async before(stage) {
    for (const node of nodeNames)
      await stage.on(node, `printf '%s\\n' '${forkyUnit}' >/etc/systemd/system/${forky}`);
    stage.edit(
      ['spec', 'units'],
      [...units, forky].map((name) => ({ name })),
    );
    await stage.install();
  },
  async run(stage, { primary, standby }) {
    const children = async (node: string): Promise<string[]> =>
      (await stage.on(node, "pgrep -fx 'sleep 7001' || :")).match(/\d+/g) ?? [];
    const isReplacedAfter = async (node: string, command: string): Promise<void> => {
      const [old] = await children(node);
      await stage.on(node, command);
      const isNew = async () => (await children(node)).some((pid) => pid !== old);
      for (let tries = 0; tries < 100 && !(await isNew()); tries++) await delay(200);
      await stage.settled(node);
      assert.ok(await isNew(), command);
      assert.equal((await children(node)).length, 1, command);
    };
    assert.equal((await children(primary)).length, 1);
    await stage.understudy('hold', forky);
    assert.deepEqual(await children(primary), []);
    await stage.understudy('release', forky);
    await stage.settled(primary);
    assert.equal((await children(primary)).length, 1);
    await isReplacedAfter(primary, `systemctl kill --kill-who=main -s KILL ${forky}`);
    await isReplacedAfter(primary, `systemctl stop ${forky}`);
    await stage.switchOver(standby);
    assert.deepEqual([(await children(primary)).length, (await children(standby)).length], [0, 1]);
    return { primary: standby };
  },
};
