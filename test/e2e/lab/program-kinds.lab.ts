/**
 * A plain, a shell and a container program, each warm and cold, and each with and without the guides' recipe: the gate
 * line, and for a container its options. None of them may ever work on two nodes. Needs root.
 */
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { parseDocument } from 'yaml';
import type { Status } from '../../../crd/status.ts';
import { until } from '../../support/redis/until.ts';
import { areTrue } from '../scenarios/installation.ts';
import { importBot, installEngines } from './container-engines.ts';
import { guide } from './page-blocks.ts';
import { cacheCompiledCode, prepareController, shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';
import { TickLogs } from './tick-logs.ts';

const lab = temporaryLab('kinds');
const [first, second, controller] = ['ct100', 'ct101', 'ct102'];
const nodes = [first, second];
const file = '/var/lib/understudy-controller/bots.yaml';
const on = (node: string, script: string, input = '') => shell(lab, node, script, input);
const onBoth = (script: string, input = '') => Promise.all(nodes.map((node) => on(node, script, input)));
const understudy = (args: string): Promise<string> => on(controller, `exec 2>&1; understudy ${args}`);

const gateLine = /^\| shell \| `(.*)` \|$/m.exec(guide('programs'))?.[1] ?? '';
const work = 'while :; do read -r now _ </proc/uptime; echo "$now" >>"$LOG"; /bin/sleep 0.3; done';
const files = {
  // One process, which reads the gate itself.
  'plain.pl': `if (@ARGV) { open my $gate, '<', $ENV{UNDERSTUDY_GATE} // '/dev/null' or die; () = <$gate> }
while (1) {
  open my $uptime, '<', '/proc/uptime';
  open my $log, '>>', $ENV{LOG};
  print $log scalar <$uptime>;
  close $log;
  select undef, undef, undef, 0.3;
}`,
  'bot.sh': `[ $# = 0 ] || { ${gateLine}; }\n${work}`,
  // Without exec, and with a command after the program.
  'start.sh': 'sh /opt/bot.sh "$@"\necho ended',
};

const containerRecipe = /```ini\n(# \S+bot.service[\s\S]*?)```/.exec(guide('programs'))?.[1] ?? '';
const mount = '--network host -v /var/log/%N:/log';
const service = (command: string): string =>
  `[Service]\nEnvironment=LOG=/var/log/%N\nTimeoutStopSec=2\nExecStart=${command}\n`;
const kinds = {
  'plain-recipe': service('/usr/bin/perl /opt/plain.pl gated'),
  'plain-bare': service('/usr/bin/perl /opt/plain.pl'),
  'shell-recipe': service('/bin/sh /opt/start.sh gated'),
  'shell-bare': service('/bin/sh /opt/start.sh'),
  'container-recipe': containerRecipe
    .replace('--network host', mount)
    .replace(/TimeoutStopSec=\d+/, 'TimeoutStopSec=2'),
  // Its program has the gate line, but the gate does not reach it.
  'container-bare': `[Unit]\nAfter=docker.service\n${service(`/usr/bin/docker run --rm ${mount} bot`)}`,
};
const programs = Object.entries(kinds).flatMap(([kind, text]) =>
  (['Warm', 'Cold'] as const).map((standby) => ({ name: `${standby.toLowerCase()}-${kind}`, standby, text })),
);
const names = programs.map(({ name }) => name);
const unitsLike = (pattern: RegExp): string[] =>
  names.filter((name) => pattern.test(name)).map((name) => `${name}.service`);
const logs = new TickLogs(lab, nodes, names);

/** Waits until the group is protected, the warm programs with the recipe wait on the standby, and no other runs there. */
async function untilInReserve(standby: string): Promise<Status> {
  const expected = names.map((name) => `${name}.service ${/^warm.*recipe/.test(name) ? 'waiting' : 'down'}`);
  const probe = async (): Promise<Status> => {
    const { status } = JSON.parse(await on(controller, `cat ${file.replace('yaml', 'status.json')}`));
    const { units = [] } = (status as Status).nodes?.find(({ name }) => name === standby) ?? {};
    const states = units.map(({ name, state }) => `${name} ${state.replace(/stopped|failed/, 'down')}`);
    return expected.join() === states.join() && areTrue(status, 'Ready', 'FailoverReady') && status;
  };
  return until(`${standby} is ready`, probe, { everyMs: 1_000, timeoutMs: 180_000 }).catch(async (cause) => {
    throw new Error(await understudy('status || :'), { cause });
  });
}

before(async () => {
  await lab.up({ nodes: 3 });
  const prepare = async (node: string): Promise<void> => {
    await installEngines(lab, node);
    await importBot(lab, node, `LOG=/log\n${gateLine}\n${work}`);
  };
  await Promise.all([...nodes.map(prepare), prepareController(lab, controller)]);
  for (const [name, text] of Object.entries(files)) await onBoth(`cat >/opt/${name}`, text);
  for (const { name, text } of programs)
    await onBoth(`touch /var/log/${name}; cat >/etc/systemd/system/${name}.service`, text);
  await onBoth('systemctl daemon-reload');
  await cacheCompiledCode(lab, controller);
  await on(controller, 'ln -s /opt/understudy/deploy/understudy /usr/local/bin');
  await understudy(`setup ${nodes.join(' ')} --name bots --yes`);
});
afterEach(() => logs.assertNoOverlap());
after(() => lab.clean());

test('only the warm programs that read their gates are started on the standby, and status names the others', async () => {
  const group = parseDocument(await on(controller, `cat ${file}`));
  const units = programs.map(({ name, standby }) => ({ name: `${name}.service`, standby }));
  group.setIn(['spec', 'units'], units);
  group.setIn(['spec', 'failover', 'leaseSeconds'], 15);
  group.setIn(['spec', 'failover', 'cooldownSeconds'], 0);
  await on(controller, `cat >${file}.new; mv ${file}.new ${file}`, String(group));
  await understudy('setup --yes');
  await logs.untilWorking(first);
  const { findings = [] } = await untilInReserve(second);
  assert.deepEqual(
    findings.flatMap(({ reason, subject }) => (reason === 'GateUnproven' ? subject : [])).sort(),
    unitsLike(/^warm.*bare/).sort(),
  );
});

test('they all follow a switchover', async () => {
  await logs.assertMoves(second, () => understudy(`switchover ${second}`));
  await untilInReserve(first);
});

test('they all follow a crash of Redis', async () => {
  await logs.assertMoves(first, () => on(second, 'systemctl kill --signal KILL redis-server'));
  await untilInReserve(second);
});

test('they all leave a node that reboots, and the proven ones wait there afterwards', async () => {
  await logs.assertMoves(second, () => lab.shutdown(first));
  await lab.boot(first);
  await untilInReserve(first);
});
