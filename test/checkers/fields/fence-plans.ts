import { both, drop, put } from './document-edit.ts';
import type { FieldPlan } from './field-plan.ts';

const fenceOf = (id: string) => ({
  ssh: { host: 'hypervisor', port: 22, user: 'root' },
  command: ['off', id],
  confirm: { command: ['status', id], stdout: 'off' },
});
const fence = fenceOf('100');

const withFence = (place: string, value: unknown) =>
  both(put('nodes[0].fence', fence), put(`nodes[0].fence.${place}`, value));

const bySsh: FieldPlan[] = [
  {
    field: 'nodes[].fence.ssh.host',
    valid: [
      { what: 'the primary can be switched off', edit: put('nodes[0].fence', fence) },
      { what: 'b can be switched off', edit: put('nodes[1].fence', fenceOf('101')) },
      { what: 'by a machine that is nowhere', edit: withFence('ssh.host', 'nowhere') },
    ],
    invalid: [
      {
        what: 'the node itself',
        edit: withFence('ssh.host', 'a'),
        at: 'nodes[0].fence.ssh.host',
        says: /itself/,
      },
      {
        what: 'no host',
        edit: withFence('ssh.host', 'a b'),
        at: 'nodes[0].fence.ssh.host',
        says: /must be a host/,
      },
    ],
  },
  {
    field: 'nodes[].fence.ssh.port',
    valid: [
      { what: 'another', edit: withFence('ssh.port', 2222) },
      {
        what: 'the usual, unsaid',
        edit: both(put('nodes[0].fence', fence), drop('nodes[0].fence.ssh.port')),
      },
    ],
    invalid: [
      { what: '0', edit: withFence('ssh.port', 0), at: 'nodes[0].fence.ssh.port', says: /at least 1/ },
    ],
  },
  {
    field: 'nodes[].fence.ssh.user',
    valid: [
      { what: 'another', edit: withFence('ssh.user', 'pve') },
      { what: 'a third', edit: withFence('ssh.user', 'power') },
    ],
    invalid: [
      { what: 'an option', edit: withFence('ssh.user', '-l'), at: 'nodes[0].fence.ssh.user', says: /login/ },
    ],
  },
  {
    field: 'nodes[].fence.command[]',
    valid: [
      { what: 'one that does not work', edit: withFence('command', ['false']) },
      { what: 'one with arguments', edit: withFence('command', ['off', '100', '--now']) },
    ],
    invalid: [
      { what: 'none', edit: withFence('command', []), at: 'nodes[0].fence.command', says: /at least 1/ },
      {
        what: 'two lines',
        edit: withFence('command', ['a\nb']),
        at: 'nodes[0].fence.command[0]',
        says: /one line/,
      },
    ],
  },
  {
    field: 'nodes[].fence.confirm.command[]',
    valid: [
      { what: 'another', edit: withFence('confirm.command', ['ask']) },
      { what: 'one with arguments', edit: withFence('confirm.command', ['ask', '100']) },
    ],
    invalid: [
      {
        what: 'none',
        edit: withFence('confirm.command', []),
        at: 'nodes[0].fence.confirm.command',
        says: /at least/,
      },
    ],
  },
  {
    field: 'nodes[].fence.confirm.stdout',
    valid: [
      { what: 'another', edit: withFence('confirm.stdout', 'status: off') },
      { what: 'a word', edit: withFence('confirm.stdout', 'gone') },
    ],
    invalid: [
      {
        what: 'empty',
        edit: withFence('confirm.stdout', ''),
        at: 'nodes[0].fence.confirm.stdout',
        says: /empty|least/,
      },
    ],
  },
  {
    field: 'nodes[].fence.powerOn[]',
    valid: [
      { what: 'one that works', edit: withFence('powerOn', ['on']) },
      { what: 'one that does not work', edit: withFence('powerOn', ['false', '100']) },
    ],
    invalid: [
      { what: 'none', edit: withFence('powerOn', []), at: 'nodes[0].fence.powerOn', says: /at least 1/ },
    ],
  },
];

const agentOf = (plug: number) => ({ agent: { name: 'fence_pve', parameters: { ip: 'hypervisor', plug } } });
const withAgent = (place: string, value: unknown) =>
  both(put('nodes[0].fence', agentOf(100)), put(`nodes[0].fence.agent.${place}`, value));
const badAgent = (what: string, place: string, value: unknown, says: RegExp) => ({
  what,
  edit: withAgent(place, value),
  at: `nodes[0].fence.agent.${place}`,
  says,
});
const elsewhere = {
  test: 'test/controller/adapters/hosts/agent/agent-fence.test.ts',
  shows: 'what the agent is given, and when it is killed',
};

const byAgent: FieldPlan[] = [
  {
    field: 'nodes[].fence.agent.name',
    valid: [
      { what: 'the primary has a BMC', edit: withAgent('name', 'fence_ipmilan') },
      { what: 'b is a container', edit: put('nodes[1].fence', agentOf(101)) },
    ],
    invalid: [
      badAgent('a path', 'name', '/bin/sh', /without a path/),
      badAgent('no power fence', 'name', 'fence_dummy', /cannot confirm/),
    ],
  },
  {
    field: 'nodes[].fence.agent.parameters.*',
    valid: [
      { what: 'a switch', edit: withAgent('parameters.pve_node_auto', true) },
      { what: 'a device that is nowhere', edit: withAgent('parameters.ip', 'nowhere') },
    ],
    invalid: [
      badAgent('the action', 'parameters.action', 'reboot', /controller decides/),
      badAgent('two lines', 'parameters.plug', '100\naction=on', /one word/),
    ],
  },
  {
    field: 'nodes[].fence.agent.parametersFrom.*',
    valid: [
      { what: 'a file', edit: withAgent('parametersFrom.password', { file: '/etc/first' }) },
      { what: 'a variable', edit: withAgent('parametersFrom.username', { env: 'SECOND' }) },
    ],
    invalid: [badAgent('a text', 'parametersFrom.password', 'hunter2', /must be a map/)],
    elsewhere,
  },
  {
    field: 'nodes[].fence.agent.powerOn',
    valid: [true, false].map((value) => ({ what: `${value}`, edit: withAgent('powerOn', value) })),
    invalid: [badAgent('a command', 'powerOn', ['on'], /true or false/)],
  },
];

const timeout: FieldPlan = {
  field: 'nodes[].fence.timeoutSeconds',
  valid: [1, 60].map((value) => ({ what: `${value} s`, edit: withFence('timeoutSeconds', value) })),
  invalid: [
    {
      what: '0',
      edit: withFence('timeoutSeconds', 0),
      at: 'nodes[0].fence.timeoutSeconds',
      says: /at least 1/,
    },
  ],
  elsewhere,
};

/** How the nodes are powered off. */
export const fencePlans: readonly FieldPlan[] = [...bySsh, ...byAgent, timeout];
