import assert from 'node:assert/strict';
import { test } from 'node:test';
import { done, failed } from '../../../../controller/commands/cli/outcome.ts';
import { checkFenceAgents } from '../../../../controller/commands/cli/setup/fence-agents.ts';
import {
  askOperator,
  type FenceOffer,
  offerFenceDrills,
} from '../../../../controller/commands/cli/setup/fence-drills.ts';
import type { Terminal } from '../../../../controller/commands/cli/terminal.ts';
import { fencedNodes, fencedView, sshFence } from './fenced-view.ts';
import { ago, groupView } from './view-fixture.ts';

const [drill, there, back] = ['drill power-off', 'switchover ct101', 'switchover ct100'];
const drilled = { drillTime: ago(60) };

/** A setup whose operator agrees to everything, and whose commands fail from the `failsAt`th on. */
async function offered(change: Partial<FenceOffer>, failsAt = Number.POSITIVE_INFINITY) {
  const { situation, recorded } = fencedView();
  const ran: string[] = [];
  const outcome = await offerFenceDrills(done('Protected.'), {
    spec: situation.spec,
    status: recorded,
    found: [],
    agrees: async () => true,
    run: async (step) => (ran.push(step.join(' ')) < failsAt ? done('Fine.') : failed('It hit ct100.')),
    ...change,
  });
  return { ...outcome, ran, printed: outcome.text.match(/(?<=^ {2}understudy ).*/gm) };
}

test('setup drills each fence that has passed none, and leaves the primary where it was', async () => {
  const stepsWith = async (records: Parameters<typeof fencedView>[0]) =>
    (await offered({ status: fencedView(records).recorded })).ran;
  assert.deepEqual(await stepsWith({}), [drill, there, drill, back]);
  assert.deepEqual(await stepsWith({ ct100: drilled }), [there, drill, back]);
  assert.deepEqual(await stepsWith({ ct101: drilled }), [drill]);
  assert.deepEqual(await stepsWith({ ct100: drilled, ct101: drilled }), []);
  assert.equal((await offered({ spec: groupView().situation.spec })).text, 'Protected.');
});

test('with --yes or without a terminal, setup prints the commands and runs none', async () => {
  for (const [yes, isInteractive] of [
    [true, true],
    [true, false],
    [false, false],
  ] as const) {
    const { code, ran, printed, document } = await offered({
      agrees: askOperator({ isInteractive } as Terminal, { yes }),
    });
    assert.deepEqual({ code, ran, printed }, { code: 0, ran: [], printed: [drill, there, drill, back] });
    assert.match(String(document.advice), /understudy drill power-off/);
  }
});

test('an operator who declines gets no drill', async () => {
  const { ran, text } = await offered({ agrees: async () => false });
  assert.deepEqual({ ran, text }, { ran: [], text: 'Protected.' });
});

test('a drill that fails ends the setup with its report and the remaining commands', async () => {
  const { code, ran, printed, text } = await offered({}, 3);
  assert.deepEqual({ code, ran, printed }, { code: 1, ran: [drill, there, drill], printed: [drill, back] });
  assert.match(text, /^It hit ct100/);
});

test('a fence that does not work is not drilled, and does not fail the setup', async () => {
  const found = [{ subject: 'fence', reason: 'fence', urgency: 2, message: 'The key was refused.' }] as const;
  const { code, ran, text } = await offered({ found });
  assert.deepEqual({ code, ran }, { code: 0, ran: [] });
  assert.match(text, /cannot count on the fences yet/);
});

test('a fence over SSH is not drilled without powerOn', async () => {
  const { ran, text } = await offered({ spec: { nodes: fencedNodes(sshFence) } });
  assert.deepEqual(ran, []);
  assert.match(text, /add powerOn/);
});

const withPassword = (file: string) => ({
  nodes: fencedNodes((plug) => ({
    agent: { name: 'fence_pve', parameters: { plug }, parametersFrom: { password: { file } } },
  })),
});
const machine = (name: string, listing: string) => ({ name, run: async () => listing });
const equipped = machine('ct100', '/usr/sbin/fence_pve\n');

test("setup names each controller's machine that lacks the agent", async () => {
  const spec = { nodes: fencedNodes() };
  await checkFenceAgents(spec, [equipped], new Map());
  await assert.rejects(
    checkFenceAgents(spec, [equipped, machine('ct101', '')], new Map()),
    /Nothing was changed\.\nfence_pve is not installed on ct101\. .*package is fence-agents-pve,/,
  );
});

test("setup refuses an agent's secret that is missing, or that the service could not read", async () => {
  const missing = '/etc/understudy/no-such-fence-password';
  const check = (file: string, fetched = new Map()) =>
    checkFenceAgents(withPassword(file), [equipped], fetched);
  await assert.rejects(check(missing), /changed\.\n\S+password is missing[^\n]*$/);
  await assert.rejects(check('/root/pve-password'), /outside \/etc\/understudy.*parametersFrom\.password/);
  await check(missing, new Map([[missing, '']]));
});
