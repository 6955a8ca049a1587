import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { storedCopy } from '../../controller/commands/git/commit-groups.ts';
import type { Origin } from '../../crd/git-source.ts';
import { parseFailoverGroup, validateFailoverGroup, warningsOf } from '../../crd/parse.ts';
import { secretSourcesIn } from '../../crd/spec/secret-source.ts';

const textOf = (fence: string): string => `apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata: {name: bots}
spec:
  primary: a
  nodes:
    - {name: a, redis: {host: a}, fence: ${fence}}
    - {name: b, redis: {host: b}}
`;
const parsed = (fence: string) => parseFailoverGroup(textOf(fence), 'group.yaml');

function problemsOf(fence: string): string {
  const result = parsed(fence);
  const lines = (result.ok ? [] : result.problems).map(
    ({ path, message, suggestion }) =>
      `${path.replace('spec.nodes[0].fence.', '')} ${message}${suggestion === undefined ? '' : ` -> ${suggestion}`}`,
  );
  return lines.join('\n');
}

const agent = (parameters: string, more = ''): string =>
  `{agent: {name: fence_pve, parameters: {${parameters}}${more}}}`;

test('an agent needs no spec.ssh, takes numbers and booleans, and its secrets are found', () => {
  const result = parsed(
    agent('plug: 100, pve_node_auto: true, ssl: false', ', parametersFrom: {password: {file: /p}}'),
  );
  assert.ok(result.ok);
  const { spec } = result.group;
  assert.deepEqual(spec.nodes[0]?.fence?.agent?.parameters, { plug: '100', pve_node_auto: '1', ssl: '0' });
  assert.deepEqual(secretSourcesIn(spec), [
    ['spec.nodes[0].fence.agent.parametersFrom.password', { file: '/p' }],
  ]);
});

test('a fence is an agent, or SSH with all its parts', () => {
  assert.match(
    problemsOf('{}'),
    /^command is missing .*\[pct, stop, "100"\]\nconfirm is missing .*\nssh is missing .*$/,
  );
  assert.match(
    problemsOf('{agent: {name: fence_pve}, command: [a]}'),
    /^command cannot stand beside agent.*$/,
  );
  assert.match(problemsOf('{agent: {name: fence_pve}, powerOn: [a]}'), /write powerOn: true under agent$/);
});

test('the name of an agent is no path, no command, and a power fence', () => {
  for (const name of ['/usr/sbin/fence_pve', 'fence_pve/../sh', 'fence_pve -h', 'sh'])
    assert.match(problemsOf(`{agent: {name: ${name}}}`), /^agent.name must be the name of a fence agent/);
  for (const name of ['fence_dummy', 'fence_scsi', 'fence_kdump'])
    assert.match(problemsOf(`{agent: {name: ${name}}}`), /^agent.name is \w+, which cannot confirm/);
});

test('a parameter that is not allowed is refused with the reason, from a secret too', () => {
  const cases: readonly (readonly [string, RegExp])[] = [
    ['action option method delay', /the controller decides/],
    [
      'password_script passwd_script password-script ipmitool_path ssh_options exec use_sudo runonfail',
      /runs a program/,
    ],
    ['debug debug_file debug-file identity_file cookie_file openrc kubeconfig', /reads or writes a file/],
    ['missing_as_off missing-as-off network_fencing earlyexit', /running machine as off/],
    ['verbose verbose_level', /log its secrets/],
    ['port', /deprecated name of plug -> plug$/],
    ['pve-node', /underscores -> pve_node$/],
    ['usrname', /not among the parameters .* -> username$/],
    ['plug_separator port_as_ip help constructor "plug=1\\naction"', /not among the parameters/],
  ];
  for (const [names, reason] of cases)
    for (const name of names.split(' ')) {
      assert.match(problemsOf(agent(`${name}: x`)), reason, name);
      assert.match(problemsOf(agent('', `, parametersFrom: {${name}: {env: X}}`)), reason, name);
    }
});

test('a value cannot add a line or an argument', () => {
  for (const value of [
    '1\naction=on',
    '1\n',
    'a -o b',
    '-oProxyCommand=a',
    '1,-x',
    'a;b',
    '$(a)',
    '\\-x',
    "'-x'",
    '',
  ])
    assert.match(problemsOf(agent(`username: ${JSON.stringify(value)}`)), /must be one word/, value);
  assert.match(problemsOf(agent('ip: "login:"')), /must be a host name/);
  const usual =
    'ip: "[fd00::1]", username: fence@pve, plug: "1,2", systems_uri: /redfish/v1/Systems/System.Embedded.1';
  assert.equal(problemsOf(agent(usual)), '');
});

test('a password in parameters is pointed to parametersFrom, and never repeated', () => {
  for (const name of ['password', 'secret_key', 'token', 'api_token']) {
    assert.match(
      problemsOf(agent(`${name}: hunter2`)),
      new RegExp(`is a secret: .* parametersFrom: \\{${name}: \\{file`),
    );
    for (const value of ['hunter2', 'hunter2'.repeat(50), '[hunter2]'])
      assert.doesNotMatch(problemsOf(agent(`${name}: ${value}`)), /hunter2/);
  }
});

test('a parameter has one source', () => {
  assert.match(
    problemsOf(agent('username: a', ', parametersFrom: {username: {env: X}}')),
    /in parametersFrom as well/,
  );
});

test('the agents of AWS and Hetzner get what they need', () => {
  const needs = agent(
    'skip_race_check: 1, api_url: "https://api.example.com/v1"',
    ', parametersFrom: {api_token: {file: /t}}',
  );
  assert.equal(problemsOf(needs), '');
});

test('a secret with a typo beside it is not repeated', () => {
  const typos = [
    ...['password:plum', 'password=plum', 'password plum', 'pw:plum', '-p plum', '--password=plum'],
    ...['password, plum', 'password: tree,plum', 'password:tree,plum', 'secret_key=plum', '"password":plum'],
  ];
  for (const typo of typos) assert.match(problemsOf(agent(typo)), /^agent\.parameters/, typo);
  for (const typo of typos)
    for (const fence of [agent(typo), agent('', `, ${typo}`), agent('', `, parametersFrom: {${typo}}`)]) {
      assert.doesNotMatch(problemsOf(fence), /plum/, fence);
    }
  const line = '{agent: {name: fence_apc_snmp, parameters: ip=a community=plum}}';
  assert.match(problemsOf(line), /must be a map, but is the text "ip=a community=\[redacted\]"/);
  assert.match(problemsOf(agent('password:plum')), /"password:\[redacted\]"\] .* a colon and a space/);
});

test('an entry of parametersFrom that a typo has left without a value gets a warning, which does not repeat it', () => {
  for (const typo of ['password:plum', 'password=plum', 'password plum', 'password:']) {
    const warnings = warningsOf(parsed(agent('', `, parametersFrom: {${typo}}`))).join();
    assert.match(warnings, /agent\.parametersFrom: has an entry without a source/, typo);
    assert.doesNotMatch(warnings, /plum/);
  }
});

function parametersOf(fence: string) {
  const result = parsed(fence);
  assert.ok(result.ok, problemsOf(fence));
  return { ...result.group.spec.nodes[0]?.fence?.agent?.parameters, warnings: warningsOf(result).length };
}

test('a name that looks like a number goes to the agent as it is written, with a warning', () => {
  for (const plug of ['1.10', '1.0', '010', '0x10', '0o17', '1e3', '1e999', '4567890123456789012345'])
    assert.deepEqual(parametersOf(agent(`plug: ${plug}`)), { plug, warnings: 1 });
  for (const plug of ['100', '1.1', '"1.10"'])
    assert.deepEqual(parametersOf(agent(`plug: ${plug}`)), { plug: plug.replaceAll('"', ''), warnings: 0 });
  assert.deepEqual(parametersOf(agent('<<: {plug: &id 007}, username: *id')), {
    plug: '007',
    username: '007',
    warnings: 2,
  });
});

test('a quantity keeps its value, however it is written', () => {
  assert.deepEqual(parametersOf(agent('power_wait: 1.0, ipport: 0x10, ssl_insecure: 00, plug: +5')), {
    power_wait: '1',
    ipport: '16',
    ssl_insecure: '0',
    plug: '5',
    warnings: 0,
  });
});

test('an API server that delivers a number too long to be exact gets a warning', () => {
  const warnings = (plug: string) => warningsOf(validateFailoverGroup(parse(textOf(agent(`plug: ${plug}`)))));
  assert.match(warnings('4567890123456789012').join(), /parameters\.plug: may have lost digits/);
  assert.deepEqual(warnings('100'), []);
});

test('the stored copy of a commit keeps such a name', () => {
  const text = textOf(agent('plug: 1.10'));
  const result = parseFailoverGroup(text, 'group.yaml');
  assert.ok(result.ok);
  const origin = { file: 'group.yaml', url: 'git.example.com' } as Origin;
  const copy = parse(storedCopy({ group: result.group, text, origin }, undefined));
  assert.equal(copy.spec.nodes[0].fence.agent.parameters.plug, '1.10');
});
