/** What the cases about power fences share. */
import assert from 'node:assert/strict';
import { parse } from 'yaml';
import type { PowerFence } from '../../../../crd/status/power-fence-status.ts';
import type { Status } from '../../../../crd/status.ts';
import type { WorstDowntime } from '../../../../reconcilers/fencing/watchdog-times.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { until } from '../../../support/redis/until.ts';
import { type NodeName, nodeNames, nodeSpec } from '../group-document.ts';
import type { Installation } from '../installation.ts';
import type { Site } from './site.ts';
import type { SpecFields } from './target.ts';

export const fenceOf = ({ powerFences }: Status, node: string): PowerFence | undefined =>
  powerFences?.find((fence) => fence.node === node);

/** `spec.nodes`, with these fences. */
export const nodesWith = (fence: (node: NodeName) => object | undefined): object[] =>
  nodeNames.map((name) => ({ ...nodeSpec(name, { user: 'understudy' }), fence: fence(name) }));

/** Changes `nodes` or `failover` for the duration of the work. */
export async function withSpec<T>(site: Site, fields: SpecFields, work: () => Promise<T>): Promise<T> {
  assert.ok(site.target.groupYaml);
  const { nodes, failover } = parse(await site.target.groupYaml()).spec;
  await site.applySpec(fields);
  const result = await work();
  await site.applySpec({ nodes, failover });
  return result;
}

export const untilFencesWork = (site: Site): Promise<Status> =>
  site.until('both fences work', (status) =>
    nodeNames.every((node) => fenceOf(status, node)?.state === 'Working' && !fenceOf(status, node)?.order),
  );

/** A failover powers the old primary off. An earlier boot would be cut short, or leave that command pending for minutes. */
export async function bootAfterFence(stage: Installation, node: string): Promise<void> {
  await stage.until(`no power-off awaits ${node}`, (status) => fenceOf(status, node)?.order === undefined);
  await stage.lab.boot(node);
}

/** Waits for the finding, and returns its message. */
export async function untilFinding(site: Site, reason: Reason): Promise<string> {
  const found = ({ findings }: Status) => findings?.find((finding) => finding.reason === reason);
  return (
    found(await site.until(`status has ${reason}`, (status) => found(status) !== undefined))?.message ?? ''
  );
}

/** Checks that status and doctor warn of the primary's fence while nothing else is wrong. */
export async function checkWarning(site: Site, reason: Reason): Promise<void> {
  await untilFinding(site, reason);
  const doctor = await site.target.understudy('doctor', '--json');
  assert.equal(doctor.code, 3, doctor.stdout + doctor.stderr);
  // Doctor asks the fence itself, and has a reason of its own for a bad answer.
  const expected = reason === Reason.FenceFailing ? 'fence' : reason;
  assert.match(JSON.stringify(JSON.parse(doctor.stdout).ailments), new RegExp(`"reason":"${expected}"`));
  const { stdout } = await site.target.understudy('status', '--json');
  const worst: WorstDowntime | undefined = JSON.parse(stdout).worstDowntime;
  assert.deepEqual(Object.keys(worst ?? {}), ['node', 'byLeaseSeconds'], stdout);
}

/** Call it before the cause. The result waits until people have been sent a message that matches. */
export function expectMessage(site: Site, pattern: RegExp): () => Promise<void> {
  const from = site.messages.length;
  const sent = () => site.messages.slice(from).map(({ title, text }) => `${title}. ${text}`);
  const isSent = async () => sent().some((text) => pattern.test(text));
  return async () => {
    await until('a message', isSent, { timeoutMs: 120_000, everyMs: 250 }).catch(() =>
      assert.fail(`no message matches ${pattern}:\n${sent().join('\n')}`),
    );
  };
}

export const untilPower = ({ lab }: Site, node: string, power: 'on' | 'off'): Promise<unknown> =>
  until(`${node} is ${power}`, async () => lab.isOn(node) === (power === 'on'), { everyMs: 100 });
