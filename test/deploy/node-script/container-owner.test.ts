import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { repository } from '../../support/repository.ts';

const boot = Date.parse('2027-03-01T00:00:00Z') / 1000;
/** The uptime (s) at which the unit begins. */
const began = 1_000;

interface Container {
  readonly name: string;
  /** Seconds after the unit's start. Default: 1. */
  readonly since?: number;
  readonly command?: readonly string[];
  readonly env?: readonly string[];
  /** The folder of its Compose project. The service has the container's name. */
  readonly folder?: string;
  readonly isTaken?: boolean;
}

const idOf = (name: string): string => Buffer.from(name).toString('hex').padEnd(64, '0');

function listed({ name, since = 1, command = ['work'], env = [], folder = '' }: Container): string {
  // Podman prints local time.
  const time = JSON.stringify(
    new Date((boot + began + since + 7_200) * 1000).toISOString().replace('Z', '+02:00'),
  );
  const compose =
    folder === '' ? ['', '', '', '', ''] : ['bots', folder, `${folder}/compose.yaml`, name, 'False'];
  const lists = [command, env, null, null].map((list) => JSON.stringify(list));
  const fields = [idOf(name), `/${name}`, 77, 'no', time, time, 'localhost/bot:latest', ...lists, command[0]];
  return `#container ${[...fields, ...compose].join('@;@')}@;@`;
}

const client = (command: string): string => `#client ${began * 100} - /opt/bot/ ${command}`;
const main = (command: string): string =>
  `#Main\n{ path=/usr/bin/docker ; argv[]=${command} ; ignore_errors=no }`;
const script = (...lines: string[]): string => ['#Main', '#script start.sh', ...lines].join('\n');

const a = { name: 'a' };
const b = { name: 'b', since: 2 };
const older = { name: 'a', since: -500 };
const inProject = [
  { ...a, folder: '/opt/bot' },
  { ...b, folder: '/opt/bot' },
  { name: 'c', folder: '/opt/other' },
];

/** The unit's commands, the running containers, and those of them that are the unit's. */
const cases: Readonly<Record<string, readonly [string, readonly Container[], string]>> = {
  'a name': [client('docker run --name=b bot'), [a, b], 'b'],
  'no name': [client('docker -H unix:///s container run --rm bot work'), [a, b], 'a'],
  'no name, beside an older container': [client('docker run bot'), [older, b], 'b'],
  "no name, beside another unit's": [client('docker run bot'), [{ ...a, isTaken: true }, b], 'b'],
  'other arguments': [client('docker run bot trade'), [a, { ...b, command: ['trade'] }], 'b'],
  'another variable': [client('docker run -e M=fx bot'), [a, { ...b, env: ['M=fx'] }], 'b'],
  "the program's own --name": [
    client('docker run bot --name b'),
    [{ ...a, command: ['--name', 'b'] }, b],
    'a',
  ],
  'a command of two lines': [
    client('docker run bot sh -c one two'),
    [{ ...a, command: ['sh', '-c', 'one\ntwo'] }],
    'a',
  ],
  'another image': [client('docker run migrate'), [a], ''],
  'two equal clients': [`${client('docker run bot')}\n${client('docker run --rm bot')}`, [a, b], 'a b'],
  "Podman's monitor": [client(`conmon --api-version 1 -c ${idOf('b')} -n b`), [a, b], 'b'],
  'start -a of a running container': [client('docker start -a a'), [older, b], 'a'],
  'the log of a container that began with the unit': [client('docker logs -f a'), [a, b], 'a'],
  'the log of an older container': [client('docker logs -f a'), [older], ''],
  "a script's start of a running helper": [script('docker start a', 'exec bot'), [older], ''],
  "a script's restart of another service": [script('docker restart a', 'docker kill -s HUP b'), [a, b], ''],
  'a start, and then its log': [`${script('docker start a')}\n${client('docker logs -f a')}`, [older], 'a'],
  "the unit's own start": [main('/usr/bin/docker start a'), [older, b], 'a'],
  'a detached run': [script('true && docker run -d bot work >/dev/null; sleep 1d'), [a, b], 'a'],
  'a detached run, and a much later container': [script('docker run -d bot'), [{ ...a, since: 900 }], ''],
  'a name in a variable': [script('N="b"', '"$DOCKER" run -d --name "$N" "$1"'), [a, b], 'b'],
  'a name in Python': ['#Main\n#script bot\nrun(["docker", "run", "-d", "--name", "b", "bot"])', [a, b], 'b'],
  Compose: [client('docker compose up --exit-code-from a'), inProject, 'a b'],
  'one service of Compose': [client('docker-compose up b'), inProject, 'b'],
  'a Compose file elsewhere': [client('docker compose -f ../other/compose.yaml up'), inProject, 'c'],
  'another Compose file': [client('docker compose -f more.yaml up'), inProject, ''],
  'another Compose project': [client('docker compose -p more up'), inProject, ''],
  'Compose in a script': [script('docker compose -f /opt/other/compose.yaml up -d'), inProject, 'c'],
  'Redis in the same project': [
    client('docker compose up'),
    [{ name: 'redis', folder: '/opt/bot', command: ['redis-server', '/data/redis.conf'] }],
    '',
  ],
};

for (const awk of [['awk'], ['busybox', 'awk']])
  for (const [what, [commands, containers, expected]] of Object.entries(cases))
    test(`with ${what}, ${awk.join(' ')} takes ${expected || 'no container'} for the unit's`, () => {
      const taken = containers.flatMap(({ name, isTaken }) =>
        isTaken ? `#taken ${idOf(name)} 77 ${name}` : [],
      );
      const input = [
        ...containers.map(listed),
        ...taken,
        `#unit ${began * 100} /opt/bot/`,
        commands,
        '',
      ].join('\n');
      const [program = '', ...args] = awk;
      const file = join(repository, 'deploy/node/units/container-owner.awk');
      const output = execFileSync(program, [...args, '-v', `boot=${boot}`, '-f', file], {
        input,
        encoding: 'utf8',
      });
      const names = output.split('\n').flatMap((line) => line.split(' ')[2] ?? []);
      assert.equal(names.join(' '), expected);
    });
