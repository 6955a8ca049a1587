import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEnv } from 'node:util';
import { describeProgram } from '../../../controller/cli/program.ts';
import { processTerminal } from '../../../controller/cli/terminal.ts';
import { source } from '../../../deploy/release/project.ts';

const terminal = await processTerminal();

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
  const variables = parseEnv(file);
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

test('a bad value and a misspelled variable are reported by name', async () => {
  await assert.rejects(optionsOf('UNDERSTUDY_LOG_LEVEL=loud'), /UNDERSTUDY_LOG_LEVEL=loud is invalid/);
  assert.match(String((await optionsOf('UNDERSTUDY_SENTINAL=1')).warnings), /mean UNDERSTUDY_SENTINEL\?/);
});
