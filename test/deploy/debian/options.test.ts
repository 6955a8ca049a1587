import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEnvironmentFile } from '../../../controller/adapters/hosts/local/environment-file.ts';
import { describeProgram } from '../../../controller/commands/cli/program.ts';
import { skippedLines } from '../../../controller/commands/cli/run/environment-options.ts';
import { processTerminal } from '../../../controller/commands/cli/terminal.ts';
import { source } from '../../../deploy/release/project.ts';

const terminal = processTerminal();

/** The options that `run` gets from that options file and command line. */
async function optionsOf(file: string, ...args: string[]): Promise<Record<string, unknown>> {
  const found = { warnings: '' };
  const program = describeProgram(
    {
      ...terminal,
      err: (text) => {
        found.warnings += text;
      },
    },
    () => undefined,
  );
  program.commands
    .find((command) => command.name() === 'run')
    ?.action((options) => {
      Object.assign(found, options);
    });
  const variables = Object.fromEntries(parseEnvironmentFile(file, 'default'));
  Object.assign(process.env, variables);
  try {
    await program.parseAsync(['run', ...args], { from: 'user' });
    return found;
  } finally {
    for (const name of Object.keys(variables)) delete process.env[name];
  }
}

test('all examples of the options file work together', async () => {
  assert.partialDeepStrictEqual(await optionsOf(source('deploy/debian/default').replaceAll('#U', 'U')), {
    http: '127.0.0.1:8080',
    httpTokenFrom: '/etc/understudy/page-token',
    sentinel: '0.0.0.0:26379',
    warnings: '',
  });
});

test('the command line overrides a variable, and an empty variable is unset', async () => {
  const { http, sentinel } = await optionsOf('UNDERSTUDY_HTTP=1\nUNDERSTUDY_SENTINEL=', '--http', '2');
  assert.deepEqual([http, sentinel], ['127.0.0.1:2', undefined]);
});

test('a bad value stops a controller in Kubernetes, and a misspelled variable is reported by name', async () => {
  await assert.rejects(
    optionsOf('UNDERSTUDY_LOG_LEVEL=loud', '--kubernetes'),
    /UNDERSTUDY_LOG_LEVEL=loud is invalid/,
  );
  assert.match(String((await optionsOf('UNDERSTUDY_SENTINAL=1')).warnings), /mean UNDERSTUDY_SENTINEL\?/);
});

for (const [lines, expected, warning] of [
  ['LOG_LEVEL=DEBUG', { logLevel: 'debug' }, /^$/],
  ['LOG_LEVEL=loud', { logLevel: 'info' }, /UNDERSTUDY_LOG_LEVEL=loud is invalid.*default applies/],
  ['PROBE_MS=2s\nGIT=/repo\nGIT_INTERVAL=5m', { probeMs: 2000, gitInterval: 300 }, /^$/],
  ['PROBE_MS=1h', { probeMs: 1000 }, /PROBE_MS=1h is invalid/],
  ['HTTP=8080 # the UI', { http: '127.0.0.1:8080' }, /HTTP ends in a comment/],
  ['SENTINEL="26379" # clients', { sentinel: '0.0.0.0:26379' }, /SENTINEL ends in a comment/],
  ['SENTINEL=1\nSENTINEL_PASSWORD_FROM=/a #new', { sentinelPasswordFrom: '/a' }, /comment/],
  ['SENTINEL=1\nSENTINEL_PASSWORD_FROM= # later', { sentinelPasswordFrom: '# later' }, /^$/],
  ['SENTINEL=:1\nSENTINEL_PEERS=a:1, b:1', { sentinel: undefined, sentinelPeers: undefined }, /=:1 .*closed/],
  ['HTTP_TOKEN_FROM=/a', { httpTokenFrom: undefined }, /without UNDERSTUDY_HTTP\./],
  ['GIT=/repo\nGIT_BRANCH=a b', { git: undefined }, /GIT_BRANCH must be.*stay in force/],
  ['GIT=https://me:hunter2@example.org/a', { git: undefined }, /^(?!.*hunter2).*no password/],
  ['GIT=/repo\nGIT_INTERVAL=soon', { git: '/repo', gitInterval: undefined }, /INTERVAL=soon/],
  ['SENTINEL_PASSWORD=hunter2', {}, /^(?!.*hunter2).*SENTINEL_PASSWORD_FROM/],
  ['IDENTITY=one # a', { identity: 'one # a' }, /^$/],
] as const)
  test(`the controller starts with ${JSON.stringify(lines)}`, async () => {
    const options = await optionsOf(lines.replace(/^/gm, 'UNDERSTUDY_'));
    assert.partialDeepStrictEqual(options, expected);
    assert.match(String(options.warnings), warning);
  });

test('a line that systemd has skipped is a slip, and a comment is none', () => {
  const text =
    '\uFEFFUNDERSTUDY_A=1\nexport UNDERSTUDY_B=1\n# UNDERSTUDY_C=1\nUNDERSTUDY_D=\nUNDERSTUDY_E: 1';
  const slips = skippedLines(text, { UNDERSTUDY_D: '' });
  assert.deepEqual([...slips.keys()], ['UNDERSTUDY_A', 'UNDERSTUDY_B', 'UNDERSTUDY_E']);
  assert.match(slips.get('UNDERSTUDY_B') ?? '', /line 2/);
});
