import assert from 'node:assert/strict';
import { it } from 'node:test';
import { containerFaultsIn } from '../../../controller/adapters/hosts/ssh/container-report.ts';
import { until } from '../../support/redis/until.ts';
import { group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

interface Unit {
  readonly pre?: string;
  readonly post?: string;
  /** The files of its working directory, /opt/bot. */
  readonly files?: Readonly<Record<string, string>>;
}
/** Its name, the unit's command, the faults as `KIND` or `KIND SERVICE`, and the rest of the unit. */
type Case = readonly [string, string, readonly string[], Unit?];

const bot = 'bot.service';
const docker = '/usr/bin/docker';
const tie = '--cgroup-parent=bot.service.slice';
const mount = '/run/understudy-gates:/run/understudy-gates:ro';
const gate = `--env UNDERSTUDY_GATE -v ${mount}`;
const tied = 'cgroup_parent: "bot.service.slice"';
const gated = `environment: [UNDERSTUDY_GATE], volumes: ['${mount}']`;
const up = `${docker} compose up --abort-on-container-exit`;
const compose = (...lines: string[]): Unit => ({ files: { 'compose.yaml': lines.join('\n') } });
const services = (...lines: string[]): Unit => compose('services:', ...lines.map((line) => `  ${line}`));
const script = (...lines: string[]): Unit => ({ files: { start: ['#!/bin/sh', ...lines, ''].join('\n') } });

const ties: readonly Case[] = [
  ['the recipe', `${docker} run --rm --init ${tie} bot`, [], { pre: `${docker} rm -f bot` }],
  [
    'docker exec after another program',
    '/opt/bot/start',
    ['foreign'],
    script('./migrate', 'docker exec app bot'),
  ],
  ['a Quadlet', '/usr/bin/podman run --name=bot --cgroups=split -d bot', []],
  ['docker run', `${docker} run --rm bot`, ['untied']],
  ['podman run', '/usr/bin/podman run -d bot', ['untied']],
  ["another unit's slice", `${docker} run --cgroup-parent=other.service.slice bot`, ['untied']],
  ['a restart policy', `${docker} run ${tie} --restart unless-stopped bot`, ['restarts']],
  ['docker start', `${docker} --host unix:///run/docker.sock container start -a bot`, ['foreign']],
  [
    'docker start of its own',
    `${docker} start -a bot`,
    [],
    { pre: `${docker} create --name bot ${tie} bot` },
  ],
  ['docker exec', `${docker} exec -i app python bot.py`, ['foreign']],
  ['docker exec in its own', `${docker} exec app bot`, [], { pre: `${docker} run -d --name=app ${tie} app` }],
  [
    'docker exec beside its own',
    `${docker} exec db bot`,
    ['foreign'],
    { pre: `${docker} run --name a ${tie} a` },
  ],
  ['docker exec before another program', '/usr/bin/bot', [], { pre: `${docker} exec redis redis-cli ping` }],
  [
    'docker exec early in a script',
    '/opt/bot/start',
    [],
    script('docker exec redis true', 'exec python bot'),
  ],
  ['docker exec before a program without exec', '/opt/bot/start', [], script('docker exec db true', './bot')],
  ['docker exec before a cleanup', '/opt/bot/start', ['foreign'], script('docker exec app bot', 'rm -f pid')],
  ['a start in ExecStartPre', `${docker} logs -f bot`, ['untied'], { pre: `${docker} run -d bot` }],
  ['a start in ExecStartPost', `${docker} run ${tie} bot`, ['untied'], { post: `${docker} run -d other` }],
  ['the second start in a line', `/bin/sh -c docker run ${tie} a & docker run b`, ['untied']],
  ['a script', '/opt/bot/start', ['untied'], script(`# ${tie}`, 'exec "$DOCKER" \\', '  run bot')],
  ['the recipe in a script', '/opt/bot/start', [], script('docker run \\', `  ${tie} bot`)],
  ['the recipe in a variable', '/opt/bot/start', [], script(`options=${tie}`, 'docker run $options bot')],
  [
    'the second start in a script',
    '/opt/bot/start',
    ['untied'],
    script(`docker run ${tie} a`, 'docker run b'),
  ],
  ['a script that mentions Docker', '/opt/bot/start', [], script('# docker run bot', 'echo docker is up')],
  [
    'a script behind a script',
    '/bin/sh one.sh',
    ['untied'],
    { files: { 'one.sh': '"$(dirname "$0")/two.sh"', 'two.sh': 'docker run bot' } },
  ],
  [
    'Python',
    '/opt/bot/bot',
    ['untied'],
    { files: { bot: '#!/usr/bin/python3\nrun(["docker", "run", "bot"])' } },
  ],
  [
    'the recipe in Python',
    '/opt/bot/bot',
    [],
    { files: { bot: `#!/bin/python\nrun(["docker", "run",\n"${tie}"])` } },
  ],
  ['a program beside a Compose file', '/usr/bin/node bot.js run', [], services('a: {restart: always}')],
  ['Compose without a file', up, ['untied']],
  ['the recipe in Compose', up, [], services('a:', '  image: bot', `  ${tied}`, `b: {${tied}}`)],
  ['one of two services', up, ['untied b'], services('a:', `  ${tied}`, 'b:', `  image: bot # ${tied}`)],
  ['one of two in flow style', up, ['untied a'], compose(`services: {a: {ports: [1, 2]}, b: {${tied}}}`)],
  [
    'CRLF',
    up,
    ['untied b'],
    compose('services:\r', '\r', '  a:\r', `    ${tied}\r`, '  b:\r', '    init: true\r'),
  ],
  [
    'a restart policy in Compose',
    '/usr/bin/docker-compose up',
    ['restarts a'],
    services(`a: {${tied}, restart: always}`),
  ],
  [
    'a restart policy before another use of that word',
    up,
    ['restarts a'],
    services(`a: {${tied}, restart: always, depends_on: {b: {restart: true}}}`, `b: {${tied}}`),
  ],
  [
    'an anchor',
    `${docker} compose -p bots up`,
    ['untied c'],
    compose(
      'x-bot: &bot',
      `  ${tied}`,
      '  restart: always',
      'services:',
      '  a: &a',
      '    <<: *bot',
      '    restart: "no"',
      '  b: *a',
      '  c: {image: bot}',
    ),
  ],
  ['extends', up, [], services(`a: {${tied}}`, 'b:', '  extends:', '    service: a')],
  ['an unused profile', up, [], services(`a: {${tied}}`, 'b: {profiles: [debug]}')],
  ['a service of another unit', `${up} a`, [], services(`a: {${tied}}`, 'b: {restart: always}')],
  ['--exit-code-from', `${up} --exit-code-from a`, ['untied b'], services(`a: {${tied}}`, 'b: {image: bot}')],
  [
    'a dependency',
    `${up} a`,
    ['untied b'],
    services('a:', `  ${tied}`, '  depends_on:', '  - b', 'b: {}', 'c: {}'),
  ],
  [
    'an override file',
    up,
    ['untied b'],
    {
      files: {
        'compose.yaml': 'services: {a: {}, b: {}}',
        'compose.override.yaml': `services: {a: {${tied}}}`,
      },
    },
  ],
  [
    'a named Compose file beside the default one',
    `${docker} compose -f /opt/bot/bots.yml up`,
    [],
    { files: { 'bots.yml': `services: {a: {${tied}}}`, 'compose.yaml': 'services: {b: {}}' } },
  ],
];

const run = `${docker} run ${tie}`;
const gates: readonly Case[] = [
  ['the recipe', `${run} ${gate} bot`, []],
  ['a mount of /run', `${run} -e UNDERSTUDY_GATE -v /run:/run bot`, []],
  ['no options', `${run} bot`, ['gateless']],
  ['only the variable', `${run} -e UNDERSTUDY_GATE=/run/understudy-gates/g/bot.service bot`, ['gateless']],
  ['only the mount', `${run} -v ${mount} bot`, ['gateless']],
  [
    'a mount of the gate itself',
    `${run} -e UNDERSTUDY_GATE -v $UNDERSTUDY_GATE:$UNDERSTUDY_GATE bot`,
    ['gateless'],
  ],
  ['no slice', `${docker} run ${gate} bot`, ['gateless']],
  ['the wrapper', `/usr/local/bin/understudy-gate ${run} bot`, []],
  ['a script that waits first', '/opt/bot/start', [], script('cat "$UNDERSTUDY_GATE"', `${run} bot`)],
  [
    'a script that waits inside the container',
    `${run} -v /opt/bot:/opt/bot bot /opt/bot/start`,
    ['gateless'],
    script('cat "$UNDERSTUDY_GATE"', 'exec python bot'),
  ],
  ['a start in ExecStartPre', '/bin/sleep infinity', ['gateless'], { pre: `${run} -d bot` }],
  ['a container that prepares for another program', '/usr/bin/bot', [], { pre: `${run} migrate` }],
  [
    'a program that mentions Docker',
    '/opt/bot/bot',
    [],
    { files: { bot: '#!/bin/python\n"Or: docker run bot"' } },
  ],
  ['docker start', `${docker} start -a bot`, ['gateless']],
  ['docker exec', `${docker} exec app bot`, ['gateless']],
  ['docker start behind the wrapper', `/usr/local/bin/understudy-gate ${docker} start -a bot`, []],
  ['a helper before a program', '/opt/bot/start', [], script(`${run} migrate`, 'TZ=UTC python3 bot.py')],
  ['a helper before a program in its line', '/opt/bot/start', [], script(`${run} migrate && ./bot`)],
  ['a helper before a program in the command', `/bin/sh -c ${run} migrate; /opt/bot/venv/bin/bot`, []],
  [
    'a helper before a loop around a program',
    '/opt/bot/start',
    [],
    script(`${run} migrate`, 'while true; do node bot.js; sleep 1; done', 'docker rm -f migrate'),
  ],
  [
    'a helper in a script of its own',
    '/bin/sh one.sh',
    [],
    { files: { 'one.sh': './two.sh\nexec bot', 'two.sh': `${run} migrate` } },
  ],
  ...['./bot.sh', 'exec /bin/bash bot.sh'].map(
    (line): Case => [
      `a helper before a program in shell, as ${line}`,
      '/bin/sh one.sh',
      [],
      {
        files: {
          'one.sh': `${run} migrate\n${line}`,
          'bot.sh': 'cat "$UNDERSTUDY_GATE" || exit 1\nwhile sleep 1; do redis-cli incr n; done',
        },
      },
    ],
  ),
  [
    'a container in the last script',
    '/bin/sh one.sh',
    ['gateless'],
    { files: { 'one.sh': 'python3 prepare.py\n./two.sh', 'two.sh': `${run} bot` } },
  ],
  ['a program before the container', '/opt/bot/start', ['gateless'], script('./migrate', `${run} bot`)],
  [
    'a cleanup after the container',
    '/opt/bot/start',
    ['gateless'],
    script(`${run} bot`, '/usr/bin/curl -s ended', 'exit 1'),
  ],
  [
    'a program inside the container',
    '/opt/bot/start',
    ['gateless'],
    script(`${run} bot sh -c "./migrate && python bot.py"`),
  ],
  [
    'a program inside the container, on lines of its own',
    '/opt/bot/start',
    ['gateless'],
    script(`${run} bot sh -c '`, 'exec python bot.py', "'"),
  ],
  [
    'a program inside the container, from standard input',
    '/opt/bot/start',
    ['gateless'],
    script(`${run} -i bot sh <<END`, 'python bot.py', 'END'),
  ],
  ['a shell inside the container', `${run} bot sh -c ./migrate && python bot.py`, ['gateless']],
  ['a filter of its output', '/opt/bot/start', ['gateless'], script(`${run} bot 2>&1 | python3 log.py`)],
  ['a branch for when it fails', '/opt/bot/start', ['gateless'], script(`if ! ${run} bot; then ./alert; fi`)],
  [
    'a script that cleans up',
    '/bin/sh one.sh',
    ['gateless'],
    { files: { 'one.sh': `${run} bot\n./two.sh`, 'two.sh': 'rm -f pid' } },
  ],
  [
    'following its log',
    '/opt/bot/start',
    ['gateless'],
    script(`${run} -d bot`, './register', 'docker logs -f bot'),
  ],
  [
    'a helper in a function that ends in a program',
    '/opt/bot/start',
    [],
    script('main() {', `  ${run} migrate # it's quick`, '  exec bot', '}', 'main "$@"'),
  ],
  ['a program for when it fails', '/opt/bot/start', ['gateless'], script(`${run} bot || ./alert`)],
  [
    'a function that starts the container',
    '/opt/bot/start',
    ['gateless'],
    script(`bot() { ${run} bot; }`, './migrate', 'bot'),
  ],
  ...[
    'exec /opt/retail/bot --detail',
    'exec python composer.py',
    'exec /opt/venv/bin/start',
    'exec 2>&1 bot',
    'log() { echo; }\nexec bot --to /var/log',
    'read -r mode <<< fast\nexec bot',
    'cat <<END1\nhello\nEND1\nexec bot',
    'env TZ=UTC nice -n 5 python3 bot.py',
    'gunicorn app',
    '"$PYTHON" bot.py',
    'bot --live',
    '/usr/bin/bot',
    '"$BOT" --live',
    'NAME="my bot" timeout 1d bot',
    'if [ -e live ]; then python live.py; else python paper.py; fi',
    'case $1 in\n  live) bot --live ;;\n  *) exit 2 ;;\nesac',
    'case $1 in live) bot ;; esac',
    'if [ $? != 0 ]; then exit 1; else bot; fi',
    'python bot.py\ndocker exec db unlock',
    'python bot.py || exit $?',
    'if ! python bot.py; then echo failed; fi',
    '(python bot.py)',
    'cat "$UNDERSTUDY_GATE"\nwhile sleep 1; do redis-cli incr n; done',
    'bash -lc "python bot.py"',
    'KEY=$(docker exec vault get) python bot.py',
    'exec bot --key "$(docker exec vault get)"',
    'python bot.py || echo "Try: docker start db"',
    'python bot.py\necho "Try: docker start db"',
    'python bot.py\ndocker compose logs db >db.log',
    'case $1 in\n  db) docker start db ;;\n  *) bot ;;\nesac',
    "bot &\ntrap 'docker stop db; docker run unlock' EXIT\nwait",
    'CLI="docker exec db cli"\npython bot.py\neval "$(ssh-agent -k)"',
  ].map(
    (line): Case => [
      `a helper before ${JSON.stringify(line)}`,
      '/opt/bot/start',
      [],
      script('docker exec db true', line),
    ],
  ),
  ...[
    'exec sleep 1d',
    'exec tail -F log',
    'exec "$DOCKER" events',
    'until nc -z localhost 80; do sleep 1; done',
    'ended=$(date +%s)\nlogger "ended at $ended"',
    'code=$?\nif [ "$code" -ne 0 ]; then\n  if [ -e loud ]; then alert; fi\n  report\nfi',
    'test -e pid || {\n  alert\n}',
    'sudo rm -f pid\n"$DOCKER" rm bot',
    './register\nexec docker exec bot work',
    'while pgrep -f bot.py; do sleep 5; done',
    'function note {\n  echo "$*"\n}\nnote ended',
    'if ! healthy; then exit 1; fi',
    './register\ndocker logs --tail 0 --follow bot',
    './register\necho "It ended with $(docker wait bot)"',
    './register\necho go | docker attach bot',
    'bash -c "sleep 1d"',
    './register >log 2>&1\ntail -f /dev/null',
    './register && sleep infinity',
    './monitor &\ntail -f log',
    'eval "$(ssh-agent -k)"',
  ].map(
    (line): Case => [
      `a container before ${JSON.stringify(line)}`,
      '/opt/bot/start',
      ['gateless'],
      script(`${run} -d bot`, line),
    ],
  ),
  [
    'a container whose ID is kept',
    '/opt/bot/start',
    ['gateless'],
    script('./migrate', `id=$(${run} -d bot)`, 'code=$(docker wait "$id")'),
  ],
  ...[
    `case $1 in\n  start) ${run} bot ;;\n  stop) docker stop bot ;;\n  *) usage ;;\nesac`,
    `if [ -f .env ]; then\n  exec ${run} bot\nelse\n  die "no .env"\nfi`,
    `${run} bot\naws s3 sync logs s3://logs`,
    `CMD="${run} bot"\n$CMD`,
    `CMD="${run} bot"\n./migrate\neval "$CMD"`,
    `CMD="${run}"\nALL="$CMD bot"\neval "$ALL"`,
    `${run} bot\ntail -f /dev/null`,
    `export CMD="${run} bot"\neval "$CMD"`,
    `${run} bot\neval "$POST_HOOK"`,
    `OPTIONS=-d\n${run} $OPTIONS bot\n./register\ntail -f log`,
    `bot() { ${run} bot; }\nbot &\n./register\nsleep infinity`,
    `./proxy &\n${run} bot &\nsleep infinity`,
    `cmd=(${run} bot)\nexec "\${cmd[@]}"`,
    'git pull\ndocker exec app python bot.py',
    `${run} -d bot\ncat "$UNDERSTUDY_GATE"\nwhile pgrep bot; do sleep 5; done`,
    `${run} bot &\ncat "$UNDERSTUDY_GATE"\nwait`,
    `inside() { ${run} bot "$@"; }\ninside sh -c 'cat "$UNDERSTUDY_GATE"; work'`,
  ].map((text): Case => [JSON.stringify(text), '/opt/bot/start', ['gateless'], script(text)]),
  ['a filter on its own line', '/opt/bot/start', ['gateless'], script(`${run} bot |`, '  python3 log.py')],
  ['a fallback on its own line', '/opt/bot/start', ['gateless'], script(`${run} bot ||`, '  ./alert')],
  ['a report of its exit code', '/opt/bot/start', ['gateless'], script(`${run} bot`, './report $?')],
  ['one of two services', up, ['gateless b'], services(`a: {${tied}, ${gated}}`, `b: {${tied}}`)],
];

const shown = (command?: string): string =>
  command === undefined ? '' : `{ path=${command.split(' ')[0]} ; argv[]=${command} ; ignore_errors=no }`;

onShells('containers', (stage) => {
  const define = async (command: string, { pre, post, files = {} }: Unit = {}): Promise<void> => {
    for (const [name, text] of Object.entries(files)) await stage().put(`root/opt/bot/${name}`, text);
    await stage().unit(bot, 'inactive', {
      WorkingDirectory: '/opt/bot',
      Environment: `UNDERSTUDY_GATE=/run/understudy-gates/${group}/${bot}`,
      ExecStartPre: shown(pre),
      ExecStart: shown(command),
      ExecStartPost: shown(post),
    });
  };
  const faults = async (driver = 'systemd'): Promise<string[]> => {
    await stage().command('docker', `#!/bin/sh\necho ${driver}`);
    const { stdout, stderr } = await stage().run(['containers', group, bot]);
    assert.equal(stderr, '');
    return containerFaultsIn(stdout.split('\n')).map(({ kind, service = '' }) => `${kind} ${service}`.trim());
  };
  for (const [subject, cases, isGate] of [
    ['tie', ties, false],
    ['gate', gates, true],
  ] as const)
    for (const [name, command, expected, unit] of cases)
      it(`the ${subject} is ${expected.length === 0 ? 'accepted' : 'reported'} with ${name}`, async () => {
        await define(command, unit);
        assert.deepEqual(
          (await faults()).filter((one) => one.startsWith('gateless') === isGate),
          expected,
        );
      });

  it("the recipe is reported only where Docker's cgroupfs driver meets cgroup v1", async () => {
    await define(`${run} ${gate} bot`);
    assert.deepEqual([await faults('cgroupfs'), await faults('systemd')], [['cgroup'], []]);
    await stage().put('root/sys/fs/cgroup/cgroup.controllers', 'pids\n');
    assert.deepEqual(await faults('cgroupfs'), []);
  });

  it("a timer is judged by its job's command", async () => {
    await define(`${docker} run bot`);
    await stage().unit('bot.timer', 'active', { Unit: bot });
    assert.match(
      (await stage().run(['containers', group, 'bot.timer'])).stdout,
      /^container bot.service untied$/m,
    );
  });

  const makeWarm = async (): Promise<void> => {
    await stage().put(`root/etc/understudy/${group}.conf`, `unit ${bot}\nwarm ${bot}\n`);
    await stage().unit('redis.service', 'active');
  };
  const warm = async () => verdict(await stage().run(['warm', group, '1', bot]));
  const gateState = async () =>
    /^gate 1 (.*)/m.exec((await stage().run(['observe', group, 'redis.service', bot])).stdout)?.[1];

  it('a container that cannot wait is not started on a standby, until its unit is corrected', async () => {
    await makeWarm();
    await define(`${run} bot`);
    assert.match(await warm(), /^refused NotAllowed .*cannot wait/);
    assert.equal(await stage().stateOf(bot), 'inactive');
    await stage().uptime(1100);
    assert.equal(await gateState(), 'unreachable');
    await define(`${run} ${gate} bot`);
    await stage().uptime(1200);
    assert.equal(await gateState(), 'unreachable', 'a probe does not wait for the search');
    await until('the edit is seen', async () => (await gateState()) === 'open');
    assert.equal(await warm(), 'done');
    assert.equal(await stage().stateOf(bot), 'active');
  });

  it('a copy that systemd restarts after its unit has lost the gate is stopped', async () => {
    await makeWarm();
    await define(`${run} ${gate} bot`);
    await warm();
    await define(`${run} bot`);
    await stage().unit(bot, 'active', { MainPID: '77' });
    await until('it is reported', async () => (await gateState()) === 'unreachable');
    assert.equal(await stage().stateOf(bot), 'inactive');
  });

  it("a program is seen to wait in its unit's slice", async () => {
    await makeWarm();
    await define(`${run} ${gate} bot`);
    await warm();
    await stage().unit(bot, 'active', { MainPID: '77' });
    await stage().put('root/proc/77/cgroup', `0::/system.slice/${bot}\n`);
    await stage().put(`root/sys/fs/cgroup/${bot}.slice/docker-1.scope/cgroup.procs`, '78\n');
    assert.equal(await gateState(), 'closed');
    await stage().put('root/proc/78/task/78/wchan', 'wait_for_partner');
    assert.equal(await gateState(), 'waiting');
  });

  it('the survey names the running services that have a slice, unless they are in a group', async () => {
    for (const name of ['a-b.service', 'job.service', 'taken.service'])
      await stage().put(`root/sys/fs/cgroup/a.slice/${name}.slice/x`, '');
    await stage().put('root/etc/systemd/system/taken.service.d/understudy.conf', '');
    await stage().command(
      'systemctl',
      '#!/bin/sh\ncase $* in *Load*) echo loaded ;; *job*) ;; *) echo active ;; esac',
    );
    await stage().command('ip', '#!/bin/sh\necho 172.17.0.2 dev docker0 STALE; echo 192.0.2.1 dev br0 STALE');
    const { stdout } = await stage().survey(['containers']);
    assert.equal(stdout, 'tied a-b.service\nafter job.service\nbridged 172.17.0.2\n');
  });
});
