import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { openSession } from '../../../../../controller/adapters/hosts/ssh/transport/open-session.ts';
import {
  keepaliveMs,
  SshSession,
} from '../../../../../controller/adapters/hosts/ssh/transport/ssh-session.ts';
import { until } from '../../../../support/redis/until.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { type SshServer, type SshServerOptions, say } from './ssh-server.ts';
import { startServer } from './ssh-stage.ts';

async function open(
  context: TestContext,
  options: SshServerOptions = {},
): Promise<{ server: SshServer; session: SshSession }> {
  const server = await startServer(context, options);
  const session = await openSession(server.login());
  assert.ok(session instanceof SshSession);
  context.after(() => session.close());
  return { server, session };
}

test('a command gets its stdin and gives its output and exit code', async (context) => {
  const { session } = await open(context);
  const ran = await session.run({ command: 'cat; echo why >&2; exit 3', stdin: 'grüße\n', limitMs: 5_000 });
  assert.ok(ran.kind === 'ended');
  assert.deepEqual([ran.code, ran.stdout, ran.stderr], [3, 'grüße\n', 'why\n']);
});

test('a character that is torn between two packets is whole again', async (context) => {
  const bytes = Buffer.from('größer €\n');
  const { session } = await open(context, {
    answer: async ({ channel }) => {
      for (const byte of bytes) channel.write(Buffer.from([byte]));
      say(channel, '');
    },
  });
  const ran = await session.run({ command: 'x', limitMs: 5_000 });
  assert.ok(ran.kind === 'ended');
  assert.equal(ran.stdout, 'größer €\n');
});

test('never more than four commands run at once on a connection', async (context) => {
  const { server, session } = await open(context);
  const runs = Array.from({ length: 12 }, () => session.run({ command: 'sleep 0.05', limitMs: 5_000 }));
  for (const ran of await Promise.all(runs)) assert.equal(ran.kind, 'ended');
  assert.equal(server.widest, 4);
});

test('a host that allows fewer sessions is asked again until one is free', async (context) => {
  const { server, session } = await open(context, { mostSessions: 1 });
  const runs = Array.from({ length: 4 }, () => session.run({ command: 'sleep 0.05', limitMs: 5_000 }));
  for (const ran of await Promise.all(runs)) assert.equal(ran.kind, 'ended');
  assert.deepEqual([server.widest, server.refusals > 0], [1, true]);
});

test('a host that opens no session at all leaves nothing hanging', async (context) => {
  const { session } = await open(context, { mostSessions: 0 });
  assert.equal((await session.run({ command: 'true', limitMs: 200 })).kind, 'lost');
});

test('a command that hangs is given up, and its connection with it', async (context) => {
  const { session } = await open(context, { answer: () => undefined });
  assert.equal((await session.run({ command: 'x', limitMs: 100 })).kind, 'lost');
  assert.equal(session.isOpen, false);
});

test('a command that hangs does not end the others on its connection', async (context) => {
  const { session, server } = await open(context);
  let release = () => undefined as undefined;
  const { answer } = server;
  server.answer = (arrival) => {
    if (arrival.command === 'hang') return;
    if (arrival.command !== 'wait') return answer(arrival);
    release = () => void say(arrival.channel, 'waited\n');
  };
  const waiting = session.run({ command: 'wait', limitMs: 5_000 });
  assert.equal((await session.run({ command: 'hang', limitMs: 100 })).kind, 'lost');
  release();
  assert.equal((await waiting).kind, 'ended');
  assert.equal((await session.run({ command: 'true', limitMs: 5_000 })).kind, 'ended');
});

test('all that waits is told when the connection ends', async (context) => {
  const { server, session } = await open(context, { answer: () => undefined });
  const runs = Array.from({ length: 6 }, () => session.run({ command: 'x', limitMs: 60_000 }));
  while (server.commands.length < 4) await new Promise(setImmediate);
  server.cut();
  for (const ran of await Promise.all(runs)) assert.equal(ran.kind, 'lost');
});

test('a flood of output is not kept', async (context) => {
  const { session } = await open(context);
  const ran = await session.run({ command: 'head -c 4000000 /dev/zero', limitMs: 5_000 });
  assert.equal(ran.kind, 'lost');
});

test('a flood of output whose end came with it is not kept, either', async (context) => {
  const { session } = await open(context, {
    answer: ({ channel }) => say(channel, 'x'.repeat(1_100_000)),
  });
  const ran = await session.run({ command: 'x', limitMs: 5_000 });
  assert.equal(ran.kind, 'lost');
});

/** Answers each question with itself; `slow` when the test has made the file, `wrong` to another number. */
const echo = (file: string) => `while read -r n q; do
    case $q in slow) while [ ! -e '${file}' ]; do sleep 0.01; done ;; wrong) n=5 ;; last) exit 0 ;; esac
    printf '%s\\nend %s\\n' "$q" "$n"
  done`;

async function heldBy(context: TestContext, options: SshServerOptions = {}) {
  const folder = temporaryFolder(context);
  const { server, session } = await open(context, options);
  const release = join(folder, 'release');
  const ask = async (question: string, limitMs = 20_000) => {
    const ran = await session.ask(question, echo(release), limitMs);
    return ran?.kind === 'ended' ? ran.stdout : ran?.kind;
  };
  return { server, session, ask, release: () => writeFile(release, '') };
}

test('a program that stays answers question after question', async (context) => {
  const { server, ask } = await heldBy(context);
  for (const question of ['one', 'zwölf €', 'end 3']) assert.equal(await ask(question), `${question}\n`);
  assert.equal(server.commands.length, 1);
});

test('a late answer is never taken for that to another question', async (context) => {
  const { server, session, ask, release } = await heldBy(context);
  await ask('one');
  // Another command keeps the connection.
  const { answer } = server;
  let finish = () => undefined as undefined;
  server.answer = (arrival) => {
    finish = () => void say(arrival.channel, '');
  };
  const waiting = session.run({ command: 'wait', limitMs: 20_000 });
  await until('it waits', async () => server.commands.length === 2);
  server.answer = answer;
  assert.equal(await ask('slow', 300), 'lost');
  await release();
  assert.equal(await ask('two'), 'two\n');
  finish();
  assert.equal((await waiting).kind, 'ended');
  assert.equal(server.logins, 1);
});

test('an answer to another number is none', async (context) => {
  const { ask } = await heldBy(context);
  assert.equal(await ask('wrong', 300), 'lost');
});

test('a program that has ended is started again, and one that only ends gives no answers', async (context) => {
  const { server, ask } = await heldBy(context);
  await ask('one');
  assert.equal(await ask('last'), undefined);
  assert.equal(server.commands.length, 2);
  assert.equal(await ask('two'), 'two\n');
});

test('a program that stays makes room for commands on a host that allows one session', async (context) => {
  const { session, ask } = await heldBy(context, { mostSessions: 1 });
  assert.equal(await ask('one'), 'one\n');
  assert.equal((await session.run({ command: 'true', limitMs: 20_000 })).kind, 'ended');
  assert.equal(await ask('two'), undefined);
});

/** Longer than the pause after which a keepalive is sent, like a probe. */
const probeMs = 2 * keepaliveMs;

test('a late answer of a host that shows life costs no new login', async (context) => {
  const { session, ask } = await heldBy(context);
  await ask('one');
  assert.equal(await ask('slow', probeMs), 'lost');
  assert.equal(session.isOpen, true);
  assert.equal(await ask('two'), 'two\n');
});

test('nor does a command that times out beside the program', async (context) => {
  const { server, session, ask } = await heldBy(context);
  await ask('one');
  server.answer = () => undefined;
  assert.equal((await session.run({ command: 'x', limitMs: probeMs })).kind, 'lost');
  assert.equal(await ask('two'), 'two\n');
  assert.equal(server.commands.length, 2);
});

test('a late answer of a host that shows no life ends the connection', async (context) => {
  const { session, ask } = await heldBy(context);
  await ask('one');
  assert.equal(await ask('slow', 100), 'lost');
  assert.equal(session.isOpen, false);
});

test('a connection ends when sessions that timed out may be in the way of a new one', async (context) => {
  const options = { mostSessions: 2 };
  const { server, session, ask } = await heldBy(context, options);
  await ask('one');
  server.answer = () => undefined;
  await session.run({ command: 'x', limitMs: probeMs });
  assert.equal(session.isOpen, true);
  // Unlike this server, OpenSSH counts a session until its process has exited.
  options.mostSessions = 0;
  await session.run({ command: 'y', limitMs: probeMs });
  assert.equal(session.isOpen, false);
});
