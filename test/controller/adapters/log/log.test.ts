import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';

const log = new URL('../../../../controller/adapters/log/log.ts', import.meta.url);

/** Logs a line at the start, and more when it is asked to stop. */
const program = `
import { stderrLog } from '${log}';
const log = stderrLog('info');
log.write('info', 'started');
process.stdin.once('data', () => {
  log.write('info', 'stopping');
  for (const message of ['stopped', 'ended']) log.write('info', message);
  log.flush();
  process.exit(7);
});`;

/** For what would otherwise wait for ever when it fails (ms). */
const timeout = 20_000;

test('the last lines are written before the process ends', { timeout }, async () => {
  const child = spawn(process.execPath, ['--input-type=module', '-e', program]);
  const lines: string[] = [];
  child.stderr.on('data', (chunk: Buffer) => lines.push(chunk.toString()));
  child.stdin.write('end');
  const [code] = await once(child, 'close');
  assert.equal(code, 7);
  const said = lines.join('').match(/(?<="msg":")\w+/g);
  // One that is on its way at the end may come after the next.
  assert.deepEqual(said?.sort(), ['ended', 'started', 'stopped', 'stopping']);
});

test('a process whose log nobody reads any more ends all the same', { timeout }, async () => {
  const child = spawn(process.execPath, ['--input-type=module', '-e', program]);
  await once(child.stderr, 'data');
  child.stderr.destroy();
  await once(child.stderr, 'close');
  child.stdin.write('end');
  assert.deepEqual(await once(child, 'exit'), [7, null]);
});

test('sentences have a priority instead of a time only if stderr is the journal', { timeout }, () => {
  const lineWith = (stream: string): string => {
    const script = `
import { fstatSync } from 'node:fs';
import { stderrLog } from '${log}';
const { dev, ino } = fstatSync(2, { bigint: true });
process.env.JOURNAL_STREAM = ${stream};
const log = stderrLog('info', 'text');
log.write('debug', 'decided');
log.write('warn', 'blocked', { group: 'g', reason: 'Paused', detail: 'one\\n<0>two' });`;
    return spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' }).stderr;
  };
  assert.equal(lineWith("dev + ':' + ino"), '<4>g: Blocked (Paused): one # <0>two\n');
  assert.match(lineWith("'1:1'"), /^\d{4}-\S+Z warn {2}g: Blocked \(Paused\): one # <0>two\n$/);
});

test('a line loses the secrets that the log was told of, and those that their form gives away', () => {
  const script = `
    import { stderrLog } from '${log}';
    const log = stderrLog('info');
    log.masker.add({ reveal: () => 'Zq9-resolved' });
    log.write('warn', 'refused', { detail: 'Zq9-resolved at redis://:horse@localhost' });`;
  const { stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  assert.equal(JSON.parse(stderr).detail, '[redacted] at redis://:[redacted]@localhost');
});
