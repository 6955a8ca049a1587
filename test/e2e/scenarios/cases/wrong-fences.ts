/** Fences that point at the wrong machine, and the drill that shows it. */
import assert from 'node:assert/strict';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { otherThan, pctFence } from '../group-document.ts';
import type { Scenario, Start } from '../scenario.ts';
import {
  checkWarning,
  expectMessage,
  fenceOf,
  nodesWith,
  untilFencesWork,
  untilFinding,
  untilPower,
  withSpec,
} from '../shipped/fences.ts';
import type { Site } from '../shipped/site.ts';
import type { Ending } from '../verdict.ts';
import { provenBy } from './hosts.ts';

const swapped = { nodes: nodesWith((node) => pctFence(otherThan(node), true)) };

/** The primary runs on behind the cut, so only its lease may prove anything. Nobody is switched off. */
async function failsOverByLease(site: Site, { primary, standby }: Start, meanwhile?: () => Promise<void>) {
  const stops = [primary, standby].map((node) => site.lab.countStops(node));
  await site.undisturbed(standby, async () => {
    const cause = async () => {
      await meanwhile?.();
      await site.lab.cut(primary);
    };
    provenBy(await site.moves(standby, cause, 'Failover'), primary, 'LeaseExpired');
    await site.lab.heal(primary);
    await site.replicates(primary);
  });
  assert.deepEqual(
    stops.map((count) => count()),
    [0, 0],
    'a fence that is known to be wrong was used',
  );
}

async function afterCut(site: Site, primary: string): Promise<Ending> {
  await untilFencesWork(site);
  await site.settled(primary);
  return { primary, mayLose: true, keepsCopy: true };
}

export const swappedFences: Scenario<'deb'> = {
  name: 'swapped fences',
  family: 'fences',
  about:
    'The IDs are swapped and the primary is cut off: it is not called off, and the standby is switched on again.',
  on: ['deb'],
  async run(site, { primary, standby }) {
    await withSpec(site, swapped, async () => {
      assert.equal(fenceOf(await untilFencesWork(site), primary)?.drillTime, undefined);
      const notified = expectMessage(site, new RegExp(`${standby} went off when the controller ordered`));
      const stops = site.lab.countStops(standby);
      await site.lab.cut(primary);
      await untilPower(site, standby, 'off');
      await untilFinding(site, Reason.WrongNodeSwitchedOff);
      await untilPower(site, standby, 'on');
      await site.redisSays(standby, 'role:');
      const status = await site.status();
      assert.partialDeepStrictEqual(fenceOf(status, primary), {
        state: 'Misdirected',
        hit: { node: standby },
      });
      assert.deepEqual(
        status.fences?.filter(({ node, proof }) => node === primary && proof === 'PoweredOff') ?? [],
        [],
      );
      await site.lab.heal(primary);
      await notified();
      await site.replicates(standby);
      await untilFinding(site, Reason.FenceMisdirected);
      assert.equal(stops(), 1);
    });
    await untilFencesWork(site);
    await site.settled(primary);
    return { primary };
  },
};

export const copiedFence: Scenario<'deb'> = {
  name: 'copied fence',
  family: 'fences',
  about: "Both nodes have the standby's fence: that is reported, and it is not used.",
  on: ['deb'],
  async run(site, start) {
    await withSpec(site, { nodes: nodesWith(() => pctFence(start.standby)) }, async () => {
      await checkWarning(site, Reason.FencesIdentical);
      await failsOverByLease(site, start);
    });
    return afterCut(site, start.standby);
  },
};

export const stoppedCopy: Scenario<'deb'> = {
  name: 'stopped copy',
  family: 'fences',
  about:
    'The fence sees a stopped copy of the primary: that is reported, and a new controller takes no proof from it.',
  on: ['deb'],
  async run(site, start) {
    site.lab.breakPct(start.primary, 'copy');
    await checkWarning(site, Reason.FenceWrong);
    // The cut comes before the new process does, so only the record can warn it.
    await failsOverByLease(site, start, () => site.target.restartController());
    site.lab.breakPct(start.primary);
    return afterCut(site, start.standby);
  },
};

export const powerOffDrill: Scenario<'deb'> = {
  name: 'power-off drill',
  family: 'fences',
  about:
    'The drill fails with swapped IDs and passes with the right ones, which status records until the fence changes.',
  on: ['deb'],
  async run(site, { primary, standby }) {
    const drill = ['drill', 'power-off', '--yes'];
    await withSpec(site, swapped, () =>
      site.undisturbed(primary, async () => {
        await untilFencesWork(site);
        const { code, stdout, stderr } = await site.target.understudy(...drill);
        assert.equal(code, 1, stdout + stderr);
        assert.match(stderr, new RegExp(`has failed.*${standby}`));
        await untilPower(site, standby, 'on');
        await site.replicates(standby);
        assert.equal(fenceOf(await site.status(), primary)?.state, 'Misdirected');
      }),
    );
    await withSpec(site, { nodes: nodesWith((node) => pctFence(node, true)) }, async () => {
      await untilFencesWork(site);
      await site.settled(primary);
      const since = Date.now();
      await site.understudy(...drill);
      const status = await site.settled(primary);
      assert.ok(
        Date.parse(fenceOf(status, primary)?.drillTime ?? '') > since,
        JSON.stringify(status.powerFences),
      );
      assert.equal(fenceOf(status, standby)?.drillTime, undefined);
    });
    await withSpec(site, swapped, async () => {
      assert.equal(fenceOf(await untilFencesWork(site), primary)?.drillTime, undefined);
    });
    await untilFencesWork(site);
    return { primary, mayLose: true };
  },
};
