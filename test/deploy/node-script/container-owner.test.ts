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
  /** The same for its creation. Default: `since`. */
  readonly created?: number;
  readonly command?: readonly string[];
  readonly env?: readonly string[];
  /** The folder of its Compose project. The service has the container's name. */
  readonly folder?: string;
  readonly isTaken?: boolean;
  readonly execs?: readonly string[];
  /** Default: 77. */
  readonly pid?: number;
  /** The address and port that the engine publishes. */
  readonly published?: readonly [string, number];
  readonly policy?: string;
}

const idOf = (name: string): string => Buffer.from(name).toString('hex').padEnd(64, '0');

/** Podman prints local time. */
const timeOf = (since: number): string =>
  JSON.stringify(new Date((boot + began + since + 7_200) * 1000).toISOString().replace('Z', '+02:00'));

function listed(container: Container): string {
  const {
    name,
    since = 1,
    created = since,
    command = ['work'],
    env = [],
    folder = '',
    execs,
    pid = 77,
    published,
    policy = 'no',
  } = container;
  const compose =
    folder === ''
      ? ['', '', '', '', '']
      : [folder === '/opt/other' ? 'other' : 'bots', folder, `${folder}/compose.yaml`, name, 'False'];
  const lists = [command, env, null, execs ?? null].map((list) => JSON.stringify(list));
  const fields = [
    idOf(name),
    `/${name}`,
    pid,
    policy,
    timeOf(created),
    timeOf(since),
    'localhost/bot:latest',
    ...lists,
    command[0],
  ];
  const ports = { '6379/tcp': published && [{ HostIp: published[0], HostPort: String(published[1]) }] };
  const network = [JSON.stringify(pid === 0 ? {} : ports), 0, JSON.stringify(ports)];
  return `#container ${[...fields, ...compose, ...network].join('@;@')}@;@`;
}

const client = (command: string): string => `#client ${began * 100} - /opt/bot/ ${command}`;
const main = (command: string): string =>
  `#Main\n{ path=/usr/bin/docker ; argv[]=${command} ; ignore_errors=no }`;
const script = (...lines: string[]): string => ['#Main', '#script start.sh', ...lines].join('\n');

const a = { name: 'a' };
const b = { name: 'b', since: 2 };
const older = { name: 'a', since: -500 };
const late = { name: 'a', since: 90_000 };
const elsewhere = `#elsewhere ${idOf('a')}`;
const inProject = [
  { ...a, folder: '/opt/bot' },
  { ...b, folder: '/opt/bot' },
  { name: 'c', folder: '/opt/other' },
];

const startOrCreate = (name: string): string => `docker start ${name} || docker run -d --name ${name} bot`;
/** The unit's commands run for 5 s. */
const withoutProcess = (...lines: string[]): string =>
  `#no-process ${(began + 5) * 100}\n${script(...lines)}`;

const onStop = (command: string): string =>
  `\n#Stop\n{ path=/usr/bin/docker ; argv[]=${command} ; ignore_errors=no }`;
const olderB = { ...b, since: -500 };
const bothOlder = [older, { ...b, since: -500 }];
const olderInProject = { ...older, folder: '/opt/bot' };

/** The unit's commands, the running containers, and those of them that are the unit's. A question mark stands for a doubt. */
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
  "a late restart of a script's helper": [script('docker start a', 'exec bot'), [late], ''],
  'a late restart in a Compose project': [
    script('docker compose up -d'),
    [{ ...late, folder: '/opt/bot' }],
    '',
  ],
  'a late restart that the unit follows': [
    `${script('docker compose up -d')}\n${client('docker compose logs -f')}`,
    [{ ...late, folder: '/opt/bot' }],
    'a',
  ],
  'a late restart of what the unit has created': [script(startOrCreate('a')), [{ ...late, created: 1 }], 'a'],
  'a late restart, and no process': [withoutProcess(startOrCreate('a')), [late], 'a'],
  'a project that the engine has started, and no process': [
    withoutProcess('docker compose up -d'),
    inProject.map((container) => ({ ...container, since: -500 })),
    'a b',
  ],
  'a late restart beside its sidecar, and no process': [
    withoutProcess('docker compose up -d', 'docker compose -f /opt/other/compose.yaml up -d'),
    [
      { ...late, folder: '/opt/bot' },
      { ...b, folder: '/opt/bot' },
      { name: 'c', since: -500, folder: '/opt/other' },
    ],
    'a b',
  ],
  'a database beside the program, and no process': [
    withoutProcess(startOrCreate('a'), startOrCreate('b')),
    [older, b],
    'b',
  ],
  'a database whose program has gone': [
    `#had b\n${withoutProcess(startOrCreate('a'), startOrCreate('b'))}`,
    [older],
    '',
  ],
  'an unread name, and a program that was created again by hand': [
    `#had a 1\n${withoutProcess('docker start "$1"')}`,
    [{ ...a, since: -5 }, olderB],
    'a',
  ],
  'an unread name, and a program of an earlier run that has gone': [
    `#had c 1\n${withoutProcess('docker start "$1"')}`,
    [{ ...a, since: -5 }, olderB],
    'a? b?',
  ],
  'an unread name, and a program of this run that has gone': [
    `#had c ${began * 100}\n${withoutProcess('docker start "$1"')}`,
    [olderB],
    '',
  ],
  'an independent database, and no process': [
    `#independent a\n${withoutProcess(startOrCreate('a'), startOrCreate('b'))}`,
    [older],
    '',
  ],
  'an older database in the project, and no process': [
    withoutProcess('docker compose up -d a', 'docker compose up -d b'),
    [olderInProject, { ...b, folder: '/opt/bot' }],
    'b',
  ],
  'two older containers, and no process': [
    withoutProcess(startOrCreate('a'), startOrCreate('b')),
    bothOlder,
    'a? b?',
  ],
  'one created and one started, and no process': [
    withoutProcess(startOrCreate('a'), 'docker start b'),
    bothOlder,
    'a? b?',
  ],
  'a database whose program was never seen': [
    withoutProcess(startOrCreate('a'), startOrCreate('b')),
    [older],
    'a?',
  ],
  'a doubt from before the stop': [`#unclear a ${idOf('a')}\n${script(startOrCreate('a'))}`, [older], 'a?'],
  'two older containers, of which ExecStop= stops one': [
    `#own ${idOf('a')} 0 a unclear\n${withoutProcess(startOrCreate('a'), startOrCreate('b'))}${onStop('docker stop b')}`,
    bothOlder,
    'b',
  ],
  'a project that ExecStop= stops': [
    script('docker compose up -d', 'exec sleep infinity') + onStop('docker compose stop'),
    [olderInProject],
    'a',
  ],
  'a signal to another service at the stop': [
    script('docker start a') + onStop('docker kill -s HUP b'),
    bothOlder,
    '',
  ],
  "a hook in another project's folder": [
    main('docker compose up') + onStop('/opt/other/backup.sh'),
    inProject,
    'a b',
  ],
  'a stop of one of two projects': [
    script('cd /opt/other', 'docker compose up -d', 'cd /opt/bot', 'docker compose up -d', 'exec bot') +
      onStop('docker compose down'),
    [olderInProject, { name: 'c', since: -500, folder: '/opt/other' }],
    'a',
  ],
  'a stop command that names neither of two older containers': [
    withoutProcess(startOrCreate('a'), startOrCreate('b')) + onStop('docker stop $NAME'),
    bothOlder,
    'a? b?',
  ],
  'one script for the start and the stop': [
    `${script('docker start a', 'docker stop a')}\n#Stop\n#script start.sh\ndocker start a\ndocker stop a`,
    [older],
    '',
  ],
  "a stop script with the start script's name": [
    `${script('docker start a')}\n#Stop\n#script start.sh /opt/stop/start.sh\ndocker stop a`,
    [older],
    'a',
  ],
  'a removal of stopped services': [
    script('docker compose up -d a', 'exec bot') + onStop('docker compose rm -f'),
    [olderInProject],
    '',
  ],
  'a container that only ExecStartPre= names, and no process': [
    `#no-process\n#Pre\ndocker start a\n${script('wait-until-healthy')}`,
    [older],
    'a?',
  ],
  'a name that the start and the stop read from one file': [
    `${script('docker start $NAME')}\n#script env.sh\nNAME=a${onStop('docker stop $NAME')}\n#script env.sh\nNAME=a`,
    [older],
    'a',
  ],
  'a stop script that the start runs too': [
    `#Pre\n#script stop.sh\ndocker stop a\n${script('docker start a')}\n#Stop\n#script stop.sh\ndocker stop a`,
    [older],
    'a',
  ],
  'a name that is put together from variables, and a database': [
    withoutProcess(
      'docker start "$DB"',
      'docker start "$NAME"',
      'APP=a',
      `NAME="\${APP}-app" # the bot`,
      'DB=b',
    ) + onStop(`export APP=a; NAME=$APP-app\ndocker stop -t 5 "\${NAME}"`),
    [{ ...older, name: 'a-app' }, olderB],
    'a-app',
  ],
  'the database of such a program, which has stopped': [
    withoutProcess('docker start "$DB"', 'docker start "$NAME"', 'APP=a', `NAME="\${APP}-app"`, 'DB=b'),
    [olderB],
    'b?',
  ],
  'Compose in a variable, and a database': [
    withoutProcess('DC="docker compose -f /opt/bot/compose.yaml"', 'docker start b', '$DC up -d') +
      onStop(`DC=(docker compose -f /opt/bot/compose.yaml)\n"\${DC[@]}" stop`),
    [olderInProject, olderB],
    'a',
  ],
  "a name in the unit's environment": [
    `#variable NAME=a\n${main(`/usr/bin/docker start \${NAME}`)}`,
    bothOlder,
    'a',
  ],
  'a name that depends on a condition, and no process': [
    withoutProcess('NAME=$APP-1', '[ -e /x ] && NAME=$APP-2', 'docker start $NAME'),
    bothOlder,
    'a? b?',
  ],
  'a name from an unread file, and no process': [
    withoutProcess('. /etc/bot.conf', 'DB=b', 'docker start $DB', 'docker start "$NAME"'),
    bothOlder,
    'a? b?',
  ],
  'a name from an unread file, and only a database': [withoutProcess('docker start "$NAME"'), [olderB], 'b?'],
  'a name from an unread file, which the stop writes out': [
    withoutProcess('docker start "$NAME"') + onStop('docker stop a'),
    bothOlder,
    'a',
  ],
  'a name from an unread file, and a container that began with the unit': [
    `#independent b\n${withoutProcess('docker start "$NAME"')}`,
    [a, olderB],
    'a',
  ],
  'a name from an unread file, and a process': [script('docker start "$NAME"', 'exec bot'), [a, olderB], ''],
  'Compose in a shell function, and no process': [
    withoutProcess('dc() { docker compose -f "$FILE" "$@"; }', 'dc up -d'),
    [olderInProject, olderB],
    'a?',
  ],
  'an unread name, and a signal to another service at the stop': [
    script('docker start "$DB"', 'exec bot') + onStop('docker kill -s HUP b'),
    bothOlder,
    '',
  ],
  'a script that stands in for the engine': [
    `${withoutProcess('docker start a')}\n#script docker\nexec /usr/bin/podman "$@"`,
    bothOlder,
    'a',
  ],
  'an engine in a variable with a default': [
    script(`DOCKER="\${DOCKER:-docker}"`, '$DOCKER run -d --name a bot'),
    [a],
    'a',
  ],
  'a name that an unread file overrides': [
    script('DB=b', 'NAME=other', '. /etc/default/bot', 'docker run -d --name "$NAME" bot'),
    [a, olderB],
    'a',
  ],
  'arguments that are added to': [
    script('ARGS=(--x)', 'ARGS+=(--y)', `docker run -d bot "\${ARGS[@]}"`),
    [{ ...a, command: ['--x', '--y'] }],
    'a',
  ],
  'a name in the argument of a function': [
    script('NAME=a', 'ensure() { docker start "$1"; }', 'ensure "$NAME"', 'exec monitor'),
    [a, olderB],
    'a',
  ],
  'an unread name, and one container that began with the unit': [
    withoutProcess('docker start "$NAME"'),
    [a, olderB],
    'a',
  ],
  "an unread name, and a container that somebody restarts after the unit's commands": [
    withoutProcess('docker start "$NAME"'),
    [older, { ...b, since: 60 }],
    'a? b?',
  ],
  'an unread name, and a program that has crashed since its database began': [
    withoutProcess('docker start "$1"'),
    [{ ...a, since: 10 }, b],
    'a? b?',
  ],
  'a name that a sourced file assigns only under a condition': [
    `${withoutProcess('docker start "$NAME"')}\n#sourced [ -e /etc/other ] && NAME=b`,
    [older, olderB],
    'a? b?',
  ],
  'a name that has a default, and another value under a condition': [
    withoutProcess(`: "\${NAME:=a}"`, 'if [ -e /etc/other ]; then', 'NAME=b', 'fi', 'docker start "$NAME"'),
    [older, olderB],
    'a? b?',
  ],
  "another project's folder in a sourced file": [
    `${withoutProcess('cd /opt/bot', 'docker compose up -d')}\n#sourced DB_DIR=/opt/other`,
    [
      { ...a, folder: '/opt/bot' },
      { name: 'c', since: -500, folder: '/opt/other' },
    ],
    'a',
  ],
  "an unread name, and a database's name among the program's variables": [
    `${withoutProcess('docker start "$1" || docker run -d --name "$1" -e DB_HOST=$DB other')}\n#sourced DB=b`,
    [
      { ...a, since: -5 },
      { ...b, since: -1 },
    ],
    'a? b?',
  ],
  'a name that a later variable of the unit overrides, and that has a default': [
    `#variable NAME=b\n#variable NAME=a\n${script(`docker start "\${NAME:-b}"`, 'exec sleep infinity')}`,
    [a, b],
    'a',
  ],
  "Compose in the unit's environment": [
    `#variable DC=docker compose\n${script('$DC -f /opt/other/compose.yaml up -d')}`,
    inProject,
    'c',
  ],
  'an unread file, and one project that began with the unit': [
    withoutProcess('docker compose -f "$FILE" up -d'),
    [
      { ...a, folder: '/srv/x' },
      { ...b, folder: '/srv/x' },
      { name: 'c', since: -500, folder: '/opt/other' },
    ],
    'a b',
  ],
  'an unread name, and containers that the engine started at the boot': [
    withoutProcess('docker start "$NAME"'),
    [
      { ...a, since: -5 },
      { ...b, since: -1 },
    ],
    'a? b?',
  ],
  'a removal that stops the services': [
    script('docker compose up -d a', 'exec bot') + onStop('docker compose rm -sf'),
    [olderInProject],
    'a',
  ],
  'a throwaway program that has gone, and its database': [
    withoutProcess('docker run --rm -d bot', 'docker start a'),
    [older],
    'a?',
  ],
  'a restart by the script of what it has found running': [
    `#found ${idOf('a')} ${began * 100}\n${script('docker stop a', 'docker start a', 'exec monitor')}`,
    [{ ...a, since: 10, created: -500 }],
    'a',
  ],
  "a helper's own -d, and no process": [
    withoutProcess('docker run --rm tool curl -d x', startOrCreate('a')),
    [older],
    'a',
  ],
  'a container that only the stop runs': [script('exec bot') + onStop('docker run --name a bot'), [a], ''],
  'an early restart of what the script has found running': [
    `#found ${idOf('a')} ${began * 100}\n${script('docker start a', 'exec bot')}`,
    [{ ...a, since: 100, created: -500 }],
    '',
  ],
  'a start of what an earlier run has found running': [
    `#found ${idOf('a')} 500\n${script('docker start a', 'exec bot')}`,
    [{ ...a, created: -500 }],
    'a',
  ],
  'a late successor of its own container': [`#had a\n${script('docker start a')}`, [late], 'a'],
  'a long download': [
    `#download ${began * 100} ${began + 880}\n${script('docker run -d --name a bot')}`,
    [{ ...a, since: 900 }],
    'a',
  ],
  'an exited service that this run has not started': [
    main('docker compose up -d'),
    [
      { ...older, folder: '/opt/bot', pid: 0 },
      { ...b, folder: '/opt/bot', pid: 0 },
    ],
    'b',
  ],
  'a helper in a script within the unit': [main('/bin/sh -c docker start a; exec bot'), [older], ''],
  "another node's container": [`${elsewhere}\n${main('docker run --name a bot')}`, [older], ''],
  'its own container on another machine': [`${elsewhere}\n${main('docker run --name a bot')}`, [a], 'a'],
};

const redis = { name: 'redis', pid: 10, folder: '/opt/bot', command: ['redis-server', '/data/redis.conf'] };
/** Its Redis, process 21, runs below the program. */
const worker = { name: 'worker', pid: 20, folder: '/opt/bot' };
const servers = ['#redis 10 9', '#redis 21 20 19'];
const onNetwork = '#expected 6379 network';
const native = ['#expected 6379 network 30', '#redis 30'];

/** What the machine shows, the containers of the unit's Compose project, and whose Redis each one runs. */
const redisCases: Readonly<Record<string, readonly [readonly string[], readonly Container[], string]>> = {
  "a server in Redis's unit": [native, [redis, worker], 'own own'],
  'a server outside the unit on the port': [[onNetwork, '#redis 30', '#listener *:6379 30'], [redis], 'own'],
  'a container that listens on the port': [
    [onNetwork, '#listener [::]:6379 21'],
    [redis, worker],
    'own group',
  ],
  'a published port': [[onNetwork], [{ ...redis, published: ['0.0.0.0', 6379] }, worker], 'group own'],
  'a port that Podman publishes': [[onNetwork], [{ ...redis, published: ['', 6379] }, worker], 'group own'],
  "a container below Redis's unit": [['#expected - network 9'], [redis, worker], 'group own'],
  'a cache on loopback': [
    [onNetwork, '#listener 10.0.0.1:6379 21'],
    [{ ...redis, published: ['::1', 6379] }, worker],
    'own group',
  ],
  'a group on loopback': [['#expected 6379 loopback', '#listener 127.0.0.1:6379 10'], [redis], 'group'],
  "another node's port": [
    ['#expected 7001,7002 loopback 30', '#redis 30'],
    [{ ...redis, published: ['::', 7002] }, worker],
    'group own',
  ],
  'a proxy on the port': [[onNetwork, '#listener *:6379 40'], [redis, worker], 'unknown unknown'],
  'the unit and the port in conflict': [[...native, '#listener *:6379 10'], [redis, worker], 'unknown own'],
  'an idle server on loopback in the unit': [[...native, '#listener 127.0.0.1:6379 30'], [redis], 'unknown'],
  'a server on loopback and the network in the unit': [
    [...native, '#listener 127.0.0.1:6379 30', '#listener 10.0.0.1:6379 30'],
    [redis],
    'own',
  ],
  'a crash of a native Redis': [[onNetwork, '#group-redis -'], [redis, worker], 'own own'],
  'a Redis that does not listen yet': [[onNetwork, '#group-redis redis'], [redis, worker], 'group own'],
  'a move of Redis into a container': [
    [onNetwork, '#listener *:6379 10', '#group-redis -'],
    [redis],
    'group',
  ],
  'a container in the slice': [[onNetwork, `#in-slice ${idOf('worker')}`], [worker], 'own'],
  'a container that ExecStart= runs': [[onNetwork, main('docker run --name worker bot')], [worker], 'own'],
};

const up = main('docker compose up -d');
const elsewhereInOpt = { name: 'c', folder: '/opt/other' };

/** The unit's commands, the stopped containers, and those that are the unit's. A question mark stands for a doubt. */
const stoppedCases: Readonly<Record<string, readonly [string, readonly Container[], string]>> = {
  'a Compose project': [up, inProject, 'a b'],
  'one service': [main('docker compose up b'), inProject, 'b'],
  'no policy': [up, [{ ...worker, policy: 'no' }], ''],
  'a project in a folder above': [
    main('docker compose -f /opt/bot/compose.yaml up'),
    [{ ...a, folder: '/opt' }],
    '',
  ],
  'a script that changes its folder': [script('cd /opt/other', 'docker compose up'), [elsewhereInOpt], 'c'],
  "a script in the project's folder": [
    `${main('/opt/other/start.sh')}\n#script start.sh\ncd "$(dirname "$0")"\ndocker compose up`,
    [elsewhereInOpt],
    'c',
  ],
  "a file in another project's folder": [
    script('cat /opt/other/key', 'docker compose up'),
    [elsewhereInOpt],
    'c?',
  ],
  'a command in another project': [
    script('docker compose -f /opt/other/compose.yaml exec c pg_isready', 'docker compose up'),
    [elsewhereInOpt],
    'c?',
  ],
  "the unit's own start": [main('docker start a'), [a, b], 'a'],
  'a script that starts or creates it': [script('docker start a || docker run -d --name a bot'), [a, b], 'a'],
  'an independent database': [
    `#independent a\n${script(startOrCreate('a'), startOrCreate('b'))}`,
    [a, b],
    'a? b',
  ],
  'a container that ExecStop= stops': [script('docker start a b') + onStop('docker stop b'), [a, b], 'a? b'],
  'a program that once ran by hand': [`#independent a\n#had a\n${script(startOrCreate('a'))}`, [a], 'a'],
  'a name in a variable': [script('DB=a', 'N=b', 'docker run -d --name "$N" other'), [a, b], 'b'],
  'a script that only starts it': [script('docker start a', 'docker logs a', 'exec bot'), [a, b], 'a?'],
  'a script that follows it': [script('docker start a b', 'docker logs -f b'), [a, b], 'a? b'],
  'a script that attaches': [script('docker start -a a'), [a], 'a'],
  'a name whose policy was taken before': [`#had a\n${script('docker start a')}`, [a], 'a'],
  'a script that only uses it': [
    script('docker exec a dump', 'docker restart b', 'docker wait b'),
    [a, b],
    '',
  ],
  'no name': [script('docker run -d --restart always bot'), [a, { name: 'happy_bose' }], 'happy_bose'],
  'no name, and no policy in the command': [script('docker run bot'), [{ name: 'happy_bose' }], ''],
  "a cache beside the group's Redis": [[...native, up].join('\n'), [redis, worker], 'redis worker'],
  "a Redis while the group's is down": [`${onNetwork}\n${up}`, [redis, worker], 'redis? worker'],
  'a Redis beside another group': [`#expected 6379,6380 network 30\n#redis 30\n${up}`, [redis], 'redis?'],
  "what has been the group's Redis": [`${onNetwork}\n#group-redis worker\n${up}`, [worker], ''],
  "the group's port": [[...native, up].join('\n'), [{ ...worker, published: ['', 6379] }], ''],
};

const useDatabase = script(startOrCreate('a'), 'exec bot');
const oneshot = (...lines: string[]): string => `#oneshot\n${script(...lines)}`;
/** The uptime (s) of the check for independent containers. `recent` began just before it, and outside the unit's run. */
const checkedAt = began + 90_010;
const recent = late;

/** The unit's commands, the running containers, and those that are independent of the unit. */
const independentCases: Readonly<Record<string, readonly [string, readonly Container[], string]>> = {
  'a database that a script creates': [useDatabase, [older, { ...b, since: -500 }], 'a'],
  'a database of Compose': [
    script('docker compose up -d a', 'exec bot'),
    [{ ...older, folder: '/opt/bot' }],
    'a',
  ],
  'a short trial by hand': [useDatabase, [recent], ''],
  'a database that runs at the installation': [`#first-check\n${useDatabase}`, [recent], 'a'],
  'a container that the unit has had': [`#had a\n${useDatabase}`, [older], ''],
  "the unit's own command": [up, [{ ...older, folder: '/opt/bot' }], ''],
  'a run in the foreground': [script('docker run --name a bot'), [older], ''],
  'Compose in the foreground': [script('docker compose up'), [{ ...older, folder: '/opt/bot' }], ''],
  'a script that follows its project': [
    script('docker compose up -d', 'docker compose logs -f'),
    [{ ...older, folder: '/opt/bot' }],
    '',
  ],
  'the only container of a oneshot unit': [oneshot(startOrCreate('a')), [older], ''],
  'a oneshot unit that migrates first': [
    oneshot('docker compose run --rm a migrate', 'docker run --rm bot', 'docker compose up -d'),
    [olderInProject],
    '',
  ],
  'a oneshot unit that runs its program in the foreground': [
    oneshot('docker start a', 'docker run --rm --name b bot'),
    [older],
    'a',
  ],
  'a oneshot unit with a database in ExecStartPre=': [
    `#Pre\ndocker start a\n${oneshot('tmux new -d bot')}`,
    [older],
    'a',
  ],
  'all containers of a oneshot unit': [oneshot(startOrCreate('a'), 'docker start b'), bothOlder, ''],
  'a database that has lost its policy while it was unclear': [
    `#doubted a\n${oneshot('docker start a b')}`,
    [older],
    'a',
  ],
  'a container that ExecStop= stops': [useDatabase + onStop('docker rm -f a'), [older], ''],
  'one of two containers of a oneshot unit': [oneshot(startOrCreate('a'), startOrCreate('b')), [older], 'a'],
};

for (const [program = '', ...args] of [['awk'], ['busybox', 'awk']]) {
  /** Returns the fields of each line for a container. */
  function owned(commands: string, containers: readonly Container[], state = 'working'): string[][] {
    const taken = containers.flatMap(({ name, isTaken }) =>
      isTaken ? `#taken ${idOf(name)} 77 ${name}` : [],
    );
    const input = [...containers.map(listed), ...taken, `#unit ${began * 100} /opt/bot/`, commands, ''].join(
      '\n',
    );
    const files = ['redis', 'variables', 'calls', 'named', 'older', 'stopped', 'owner'].map((part) =>
      join(repository, `deploy/node/units/container-${part}.awk`),
    );
    const options = ['-v', `boot=${boot}`, '-v', `state=${state}`, ...files.flatMap((file) => ['-f', file])];
    const task = state === 'stopped' ? ['-v', 'task=stopped', '-v', `uptime=${checkedAt}`] : [];
    const output = execFileSync(program, [...args, ...task, ...options], { input, encoding: 'utf8' });
    return (output.match(/^[^#\n].*/gm) ?? []).map((line) => line.split(' '));
  }

  for (const [what, [commands, containers, expected]] of Object.entries(cases))
    test(`with ${what}, ${program} takes ${expected || 'no container'} for the unit's`, () => {
      assert.equal(
        owned(commands, containers)
          .map(([, , name, policy]) => (policy === 'unclear' ? `${name}?` : name))
          .join(' '),
        expected,
      );
    });

  for (const [what, [commands, containers, expected]] of Object.entries(stoppedCases))
    test(`with ${what}, ${program} takes ${expected || 'none'} of the stopped containers for the unit's`, () => {
      const stopped = containers.map((container) => ({
        policy: 'always',
        ...container,
        since: -500,
        pid: 0,
      }));
      const found = owned(commands, stopped, 'stopped');
      assert.equal(
        found.map(([, name, , verdict]) => (verdict === 'own' ? name : `${name}?`)).join(' '),
        expected,
      );
    });

  for (const [what, [commands, containers, expected]] of Object.entries(independentCases))
    test(`with ${what}, ${program} finds ${expected || 'no container'} independent of the unit`, () => {
      assert.deepEqual(
        owned(commands, containers, 'stopped').map(([, name, , verdict]) => `${name} ${verdict}`),
        expected === '' ? [] : [`${expected} independent`],
      );
    });

  test(`${program} points out a container that a script has started beside its program`, () => {
    const verdicts = (commands: string) =>
      owned(commands, [{ ...a, policy: 'always' }], 'stopped').map(
        ([, name, , verdict]) => `${name} ${verdict}`,
      );
    assert.deepEqual(verdicts(useDatabase), ['a started']);
    assert.deepEqual(verdicts(useDatabase + onStop('docker stop a')), []);
    assert.deepEqual(verdicts(oneshot(startOrCreate('a'))), []);
  });

  for (const [what, [[expectation = '', ...facts], containers, expected]] of Object.entries(redisCases))
    test(`with ${what}, ${program} tells whose Redis a container runs: ${expected}`, () => {
      const input = [expectation, ...servers, ...facts, client('docker compose up')].join('\n');
      const owners = owned(input, containers).map(
        ([, , , policy = '']) => /(.*)-redis/.exec(policy)?.[1] ?? 'own',
      );
      assert.equal(owners.join(' '), expected);
    });

  test(`${program} gives a stopped unit no container that has since begun on another machine`, () => {
    assert.deepEqual(owned(`${elsewhere}\n${main('docker run --name a bot')}`, [a], 'down'), []);
  });

  test(`${program} gives a stopped oneshot unit no container that may be a database`, () => {
    assert.deepEqual(owned(oneshot(startOrCreate('a'), 'tmux new -d bot'), [older], 'down'), []);
  });

  test(`${program} finds the container that a restart of the unit has replaced`, () => {
    const commands = `#own ${idOf('a')} 77 a\n${client('docker run bot')}`;
    const policies = (...containers: Container[]) =>
      owned(commands, containers).map(([, , , policy]) => policy);
    assert.deepEqual(policies(older, b), ['replaced', 'no']);
    assert.deepEqual(policies(older), ['no']);
    assert.deepEqual(policies({ ...older, command: ['serve'] }, b), ['no', 'no']);
  });

  test(`${program} does not take an exec session that somebody opens later for the unit's`, () => {
    const entered = client('docker exec a work');
    const first = owned(entered, [{ ...older, execs: ['e1'] }])[0]?.[4];
    const record = `#own ${idOf('a')} 0 a shared ${first}`;
    const both = [{ ...older, execs: ['e1', 'e2'] }];
    assert.equal(owned(`${record}\n${entered}`, both)[0]?.[4], first);
    assert.deepEqual(owned(record, [{ ...older, execs: ['e2'] }]), []);
    const next = `#client ${began * 200} - /opt/bot/ docker exec a work`;
    assert.match(owned(`${record}\n${next}`, both)[0]?.[4] ?? '', /^e1,e2,/);
  });
}
