import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Remedy } from '../../../../crd/status/finding-status.ts';
import { printed } from '../../../../reconcilers/facts/advice.ts';
import { kindsOf } from '../../../checkers/advice/printed-commands.ts';
import { until } from '../../../support/redis/until.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';
import { fillOrders, restartAndFailOver } from './outage-advice.ts';
import { type Fault, faults, followedByDoctor } from './planted-faults.ts';

interface DoctorFinding {
  readonly subject: string;
  readonly message: string;
  readonly on?: string;
  readonly command?: string;
  readonly remedies?: readonly Remedy[];
}

async function examined(stage: Stage): Promise<readonly DoctorFinding[]> {
  const { document } = await stage.understudy('doctor');
  assert.ok(Array.isArray(document.ailments), JSON.stringify(document));
  return document.ailments as readonly DoctorFinding[];
}

/** Faults on both nodes have one subject: what they say names the node. */
const isOf =
  ({ subject, says = '', what }: Fault) =>
  (finding: DoctorFinding): boolean =>
    finding.subject === subject &&
    finding.message.includes(says) &&
    finding.message.includes(/ on (ct\d+)$/.exec(what)?.[1] ?? '');

/** Once the controller has recorded one of these, it stays until its next reading (docs/design/status.md). */
const readRarely = [
  'CommandDenied',
  'SettingsDiffer',
  'AddressNotServed',
  'UnitNotSetUp',
  'GateMissing',
  'CandidateUnitMissing',
];
const untilCleared = (stage: Stage, fault: Fault): Promise<unknown> =>
  until(`${fault.what} to be cleared`, async () => !(await examined(stage)).some(isOf(fault)), {
    timeoutMs: 40_000,
  });

/** Runs it as printed. The password that redis-cli asks for is given. */
async function run(stage: Stage, on: string, command: string): Promise<void> {
  const env = { ...process.env, REDISCLI_AUTH: readFileSync(stage.lab.passwordFile, 'utf8') };
  const args = command.replaceAll(' --askpass', '');
  if (on === 'the controller') {
    const [, ...rest] = args.split(' ');
    const more = args.includes('node install') ? ['--identity', stage.lab.privateKeyFile] : [];
    const { code, document } = await stage.understudy(
      ...rest.filter((word) => word !== '--file' && word !== stage.groupFile),
      ...more,
    );
    assert.equal(code, 0, `${command}: ${JSON.stringify(document)}`);
    return;
  }
  const { code, stderr } = await stage.lab.console(on, ['sh', '-c', args], { env });
  assert.equal(code, 0, `on ${on}: ${command}: ${stderr}`);
}

async function follow(stage: Stage, { remedies = [] }: DoctorFinding): Promise<void> {
  for (const remedy of remedies) await run(stage, remedy.on, printed(remedy));
}

export const doctor: Scenario = {
  name: 'R9-doctor',
  about:
    'Over forty faults are planted, one after the other: the doctor names each, and its commands end them and do no harm.',
  group: { user: 'understudy', failover: { leaseSeconds: 15 } },
  before: (stage) => stage.install(),
  run: async (stage) => {
    assert.deepEqual(await examined(stage), [], 'a healthy group is well');
    assert.ok(faults.length >= 40, `${faults.length} faults`);
    await fillOrders(stage);
    const missed: string[] = [];
    const followed: string[] = [];
    // The check that finds a fault also shows whether the one before is gone.
    let before: Fault | undefined;
    for (const fault of [...faults, undefined]) {
      await fault?.plant(stage);
      const findings = await examined(stage);
      if (before !== undefined && findings.some(isOf(before))) missed.push(`${before.what}: still there`);
      before = undefined;
      if (fault === undefined) break;
      const found = findings.find((one) => isOf(fault)(one) && (fault.mend ?? one.command) !== undefined);
      if (found === undefined)
        missed.push(`${fault.what}: not found among ${findings.map(({ subject }) => subject)}`);
      else {
        await follow(stage, found);
        await fault.mend?.(stage);
        followed.push(...(found.remedies ?? []).flatMap(kindsOf));
        if (readRarely.includes(fault.subject)) await untilCleared(stage, fault);
        before = fault;
      }
    }
    // A setting that was put right on one node differs from the other's.
    for (let round = 0; round < faults.length; round += 1) {
      const first = (await examined(stage)).find(({ command }) => command !== undefined);
      if (first === undefined) break;
      await follow(stage, first);
    }
    assert.deepEqual([missed, await examined(stage)], [[], []]);
    for (const name of followedByDoctor) assert.ok(followed.includes(name.replace(/^.*?: /, '')), name);
    await restartAndFailOver(stage);
    return { primary: 'ct100', mayLose: true };
  },
};
