import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Command } from 'commander';
import { resolveSecret } from '../../../../controller/adapters/secrets/resolve-secret.ts';
import { usingGroup } from '../../../../controller/commands/access/open-group.ts';
import { printOutcome } from '../../../../controller/commands/cli/outcome.ts';
import { describeProgram, runProgram } from '../../../../controller/commands/cli/program.ts';
import { processTerminal } from '../../../../controller/commands/cli/terminal.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { marker, pastedSecrets, pastedValues } from '../../../support/pasted-secrets.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { SimGroup } from '../../../support/world/sim-group.ts';

/** What the process's own terminal writes meanwhile. The test runner reports in buffers, which pass. */
async function outputOf(print: () => unknown): Promise<string> {
  let output = '';
  const restores = [process.stdout, process.stderr].map((stream) => {
    const { write } = stream;
    stream.write = (chunk: string | Uint8Array): boolean => {
      if (typeof chunk !== 'string') return write.call(stream, chunk);
      output += chunk;
      return true;
    };
    return () => Object.assign(stream, { write });
  });
  try {
    await print();
  } finally {
    for (const restore of restores) restore();
  }
  return output;
}

// Each terminal listens for errors on both streams.
for (const stream of [process.stdout, process.stderr]) stream.setMaxListeners(0);
const terminal = processTerminal();

/** Each command with each option whose value the command line itself checks. */
const checkedOptions = (command: Command, path: readonly string[] = []): string[][] => [
  ...command.options
    .filter((one) => one.required && one.parseArg !== undefined)
    .map(({ long = '' }) => [...path, long]),
  ...command.commands.flatMap((one) => checkedOptions(one, [...path, one.name()])),
];

for (const [kind, secret] of Object.entries(pastedValues))
  test(`no command repeats ${kind} from its arguments`, async (t) => {
    const folder = temporaryFolder(t);
    const file = [
      '--file',
      join(import.meta.dirname, '../../../../crd/examples/local.yaml'),
      '--state-dir',
      folder,
    ];
    const options = new Map(
      checkedOptions(describeProgram(terminal, () => {})).map((one) => [one.at(-1), one]),
    );
    const lines = [
      [secret],
      ['validate', `--dsn=${secret}`],
      ['validate', `--file=${secret}`, '--json'],
      ['export', '--database-from', secret],
      ['hold', ...file, '--group', secret, 'bot'],
      ['hold', ...file, '--', secret],
      // The unknown option keeps a command from running if it accepts the value.
      ...[...options.values()].map((args) => [...args, secret, '--unknown']),
    ];
    for (const args of lines) {
      const fresh = processTerminal();
      const output = await outputOf(() => runProgram(args, fresh));
      assert.notEqual(output, '');
      assert.doesNotMatch(output, marker, args.join(' '));
    }
  });

test('a secret that is valid as a path is not repeated when that file cannot be read', async () => {
  for (const secret of Object.values(pastedValues))
    await assert.rejects(
      resolveSecret({ file: `/${secret}` }, { field: 'urlFrom' }, { folder: '/', env: {} }),
      ({ message }: Error) => {
        assert.match(message, /^urlFrom: .* cannot be read \(ENOENT\)\. Fix its path/s);
        assert.doesNotMatch(message, marker);
        return true;
      },
    );
});

test('a password is not repeated where the name of its file or variable belongs', async () => {
  const output = await outputOf(() => runProgram(['export', '--database-from', 'Zq9-literal'], terminal));
  assert.match(output, /\[redacted\] cannot be read/);
  const read = (env: string) => resolveSecret({ env }, { field: 'passwordFrom' }, { folder: '/', env: {} });
  await assert.rejects(read('Zq9xOther'), /passwordFrom: the environment variable that it names is not set/);
  await assert.rejects(read('REDIS_PASSWORD'), /variable REDIS_PASSWORD is not set/);
});

test("the user's own data is printed as it is", async () => {
  const text = '# postgres://bot:Zq9x@localhost';
  const outcome = { code: 0, text, document: {}, isData: true } as const;
  assert.equal(await outputOf(() => printOutcome(terminal, {}, outcome)), `${text}\n`);
});

test('status and notifications hold no secret, and a group at rest writes nothing for one', async () => {
  const group = new SimGroup(['a', 'b']);
  group.edit({ notify: [{ webhook: { urlFrom: { env: 'HOOK' } }, afterSeconds: 0 }] });
  const message = Object.values(pastedSecrets)
    .map((secret) => `${secret} was refused.`)
    .join('\n');
  group.programs = () => ({ findings: [{ reason: Reason.PasswordWhitespace, subject: 'group', message }] });
  await group.settle();
  for (let passes = 0; passes < 5; passes += 1) {
    group.world.advance(60_000);
    await group.pass();
  }
  assert.match(JSON.stringify(group.status.findings), /\[redacted\] was refused/);
  assert.doesNotMatch(JSON.stringify(group.status), marker);
  const { statusWrites } = group;
  await group.pass();
  await group.pass();
  assert.equal(group.statusWrites, statusWrites);
});

test('a command masks the secrets that it has read for its group', async (t) => {
  const folder = temporaryFolder(t);
  const [file, passwordFile] = [join(folder, 'group.yaml'), join(folder, 'password')];
  writeFileSync(file, readFileSync(join(import.meta.dirname, '../../../../crd/examples/local.yaml')));
  writeFileSync(passwordFile, 'Zq9-resolved\n');
  await usingGroup({ file, masker: terminal.masker }, ({ secrets }) =>
    secrets.read({ file: passwordFile }, { field: 'passwordFrom' }),
  );
  assert.equal(await outputOf(() => terminal.err('no Zq9-resolved')), 'no [redacted]');
});
