import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { examinedSettings } from '../../../reconcilers/doctor/redis-checks.ts';
import { followedInOutages } from '../../e2e/scenarios/cases/outage-advice.ts';
import { followedByDoctor } from '../../e2e/scenarios/cases/planted-faults.ts';
import { changingCases, riskyValues } from './changing-cases.ts';
import {
  changes,
  commandsInCode,
  kindOf,
  nameOf,
  printedCommands,
  remedyCommands,
} from './printed-commands.ts';

/** Commands that need a cluster, a hypervisor or lab hosts: the test that runs each, and the line by which it does. */
const followedElsewhere: Readonly<Record<string, readonly [file: string, line: string]>> = {
  'pods.ts: kubectl taint': ['e2e/kubelet/cases/nodes.ts', "followAdviceOf('PodLost'"],
  'pods.ts: kubectl delete pvc': ['e2e/kubelet/cases/nodes.ts', "followAdviceOf('PodLost'"],
  'pods.ts: kubectl delete pod': ['e2e/kubelet/cases/nodes.ts', "followAdviceOf('PodLost'"],
  'controller.ts: kubectl apply understudy': ['e2e/kubernetes/old-crd.k8s.ts', "followAdviceOf('CrdTooOld'"],
  'checks.yaml: kubectl delete statefulset': [
    'e2e/argo/cases/volumes.ts',
    'statefulset redis --cascade=orphan',
  ],
  'node-removal.ts: systemctl enable --now': ['e2e/lab/crashing-containers.lab.ts', 'on(second, advice)'],
  'container-faults.ts: systemctl daemon-reload': [
    'e2e/lab/variable-containers.lab.ts',
    "nameContainer('working'",
  ],
  'unclear-containers.sh: systemctl daemon-reload': [
    'e2e/lab/variable-containers.lab.ts',
    "nameContainer('waiting'",
  ],
  'switched-off.ts: *': ['e2e/scenarios/cases/hosts.ts', "followAdviceOf('NodeFoundOff'"],
};

/** Places whose source does not show what the command is. */
const explained: Readonly<Record<string, string>> = {
  'redis-command.ts: *': 'a builder, whose calls are found',
  'redis-command.ts: redis-cli': 'a builder',
  'redis-command.ts: redis-cli CONFIG SET *': 'a builder',
  'redis-command.ts: redis-cli ACL SETUSER': 'a builder',
  'redis-command.ts: sh -c * sh *': 'a builder',
  'pods.ts: kubectl *': 'a builder',
  'redis-limits.ts: redis-cli *': 'from the table of pauses, whose rows are found',
  'redis-checks.ts: redis-cli CONFIG SET *': 'a risky setting, each of which has a value in riskyValues',
  'controller-advice.ts: kubectl *': 'get pods',
  'adopt-command.ts: kubectl apply': "stores the group's spec",
  'run-in-kubernetes.ts: kubectl port-forward understudy': 'opens a tunnel, and changes nothing',
  'resolve-secret.ts: systemctl start': "the controller's own service",
  'resolve-secret.ts: systemctl restart': "the controller's own service",
};

const followed = new Set([
  ...changingCases.flatMap(({ follows }) => follows),
  ...followedInOutages,
  ...followedByDoctor,
  ...Object.keys(followedElsewhere),
]);

const changing = printedCommands()
  .filter(({ kind }) => changes(kind))
  .map(nameOf);

test('a test follows every changing command of another program that the product prints', () => {
  assert.deepEqual(
    changing.filter((name) => !followed.has(name) && !Object.hasOwn(explained, name)),
    [],
    'Advise an understudy command or an edit of the spec, or give the fact, the cost and a link. Or add a case to changing-cases.ts.',
  );
});

test('no case or explanation names a command that is not printed', () => {
  assert.deepEqual(
    [...followed, ...Object.keys(explained)].filter((name) => !changing.includes(name)),
    [],
  );
  for (const [file, line] of Object.values(followedElsewhere))
    assert.ok(readFileSync(join(import.meta.dirname, '../..', file), 'utf8').includes(line), file);
});

test("the reference's remedies have only commands that are followed", () => {
  const isFollowed = (kind: string) => [...followed].some((name) => name.endsWith(`: ${kind}`));
  assert.deepEqual(
    remedyCommands().filter(({ kind }) => changes(kind) && !isFollowed(kind)),
    [],
  );
});

test('each setting that doctor checks is planted', () => {
  // maxmemory is compared with the machine's memory: test/reconcilers/doctor/risky-settings.test.ts.
  const others = ['appendonly', 'bind', 'maxmemory'];
  assert.deepEqual(
    examinedSettings.filter((name) => !others.includes(name)),
    Object.keys(riskyValues),
  );
});

for (const [path, code, kind] of [
  ['reconcilers/a.ts', "runOn(node, 'chown', 'redis:', folder)", 'chown'],
  ['reconcilers/a.ts', "runOn(node, 'any-program', file)", 'any-program'],
  ['reconcilers/a.ts', "redisCommand(spec, node, ['CONFIG', 'REWRITE'])", 'redis-cli CONFIG REWRITE'],
  [
    'reconcilers/a.ts',
    "x = { command: commandLine(['systemctl', 'disable', '--now', a]) }",
    'systemctl disable --now',
  ],
  ['reconcilers/a.ts', "x = { command: 'apt-get install -y redis-server' }", 'apt-get install'],
  ['reconcilers/a.ts', "x = 'Its clock is wrong. Run there: ntpdate pool'", 'ntpdate'],
  ['controller/a.ts', "fail('The file is open to all: chmod 600 FILE')", 'chmod'],
] as const)
  test(`the scan finds ${code}`, () => {
    assert.deepEqual([...new Set(commandsInCode(path, code).map(kindOf))].filter(changes), [kind]);
  });
