// Any input gives a value or a clear error. Most inputs are damaged copies of a valid one, which get far into a parser.
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseUnitFile } from '../../controller/adapters/hosts/local/unit-file.ts';
import { parseProbe } from '../../controller/adapters/hosts/ssh/node-probe.ts';
import { greeting, scriptReply } from '../../controller/adapters/hosts/ssh/script-reply.ts';
import { hostKeyAlgorithms, KnownHosts } from '../../controller/adapters/hosts/ssh/transport/known-hosts.ts';
import type { Ran } from '../../controller/adapters/hosts/ssh/transport/ssh-session.ts';
import { parseConnectionString } from '../../controller/adapters/postgres/connection-string.ts';
import { parseInfo, viewOfInfo } from '../../controller/adapters/redis/probe/info.ts';
import { requests } from '../../controller/adapters/redis/transport/resp-request.ts';
import { UnderstudyError } from '../../controller/ports/understudy-error.ts';
import { encodeReply } from '../../controller/serve/sentinel/resp-reply.ts';
import { propertyRuns } from './property-runs.ts';

const anyText = fc.string({ unit: 'binary' });
const awkward = fc.constantFrom(
  '',
  'constructor',
  '__proto__',
  '-1',
  '1e999',
  '9'.repeat(400),
  '\\U7fffffff',
  '*'.repeat(40),
  ...'\0\n\r\ufeff\\"\'%$=:,|[ ',
);

function damaged(valid: string): fc.Arbitrary<string> {
  const tokens = valid.split(/\b/);
  const edits = fc.array(
    fc.tuple(fc.noBias(fc.nat(tokens.length - 1)), fc.oneof(awkward, awkward, anyText)),
    { maxLength: 4 },
  );
  const edited = edits.map((all) => all.reduce((parts, [at, text]) => parts.with(at, text), tokens).join(''));
  const cut = fc.nat(valid.length).map((length) => valid.slice(0, length));
  return fc.oneof({ arbitrary: edited, weight: 8 }, cut, anyText);
}

/** Also tries each word of the valid text as a name that every object inherits, and as a huge number. */
async function forDamaged(valid: string, check: (text: string) => void): Promise<void> {
  const tokens = valid.split(/\b/);
  for (const at of tokens.keys())
    for (const word of ['constructor', '9'.repeat(400)]) check(tokens.with(at, word).join(''));
  await fc.assert(fc.property(damaged(valid), check), propertyRuns());
}

function assertPlainData(parsed: unknown): void {
  JSON.stringify(parsed, (name, value) => {
    assert.ok(
      typeof value !== 'function' && value !== Object.prototype && !Number.isNaN(value),
      `${name} is ${value}`,
    );
    return value;
  });
}

async function commandsIn(text: string, chunkBytes: number): Promise<readonly (readonly string[])[]> {
  const bytes = Buffer.from(text);
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, at) =>
    bytes.subarray(at * chunkBytes, (at + 1) * chunkBytes),
  );
  const commands: (readonly string[])[] = [];
  await assert.rejects(async () => {
    for await (const args of requests(Readable.from(chunks))) commands.push(args);
  }, /Protocol error|closed too early/);
  return commands;
}

test('RESP commands arrive unchanged, however they are split into packets', async () => {
  const command = fc.array(fc.oneof(anyText, awkward), { minLength: 1, maxLength: 3 });
  const property = fc.property(command, fc.integer({ min: 3, max: 90 }), async (args, size) =>
    assert.deepEqual(await commandsIn(encodeReply(args, 2).repeat(2), size), [args, args]),
  );
  await fc.assert(property, propertyRuns());
});

test('damaged RESP gives commands or a protocol error, independent of the packets', async () => {
  const property = fc.property(damaged('*2\r\n$4\r\nAUTH\r\n$2\r\npw\r\nPING x\r\n'), async (text) =>
    assert.deepEqual(await commandsIn(text, 7), await commandsIn(text, 4_096)),
  );
  await fc.assert(property, propertyRuns());
});

for (const role of [
  'role:master connected_slaves:1 slave0:ip=192.0.2.1,port=6379,state=online,offset=7,lag=0',
  'role:slave master_host:a master_port:6379 master_link_status:up slave_repl_offset:7',
])
  test(`damaged INFO with ${role.split(' ')[0]} gives a view with real numbers, or says why not`, async () => {
    const valid =
      `redis_version:7.0.15 redis_mode:standalone run_id:r loading:0 used_memory:9 maxmemory:0 ${role} master_replid:a master_replid2:b master_repl_offset:7 second_repl_offset:3 db0:keys=2,expires=1 `.replaceAll(
        ' ',
        '\r\n',
      );
    const view = (text: string) =>
      viewOfInfo(parseInfo(text), { config: {}, otherAgent: false, priority: 100 });
    assert.equal(view(valid).state, 'answers');
    await forDamaged(valid, (text) => assertPlainData(view(text)));
  });

test('a damaged node reply is done only if it is complete, and gives only known states', async () => {
  const valid = `${greeting}\nboot ${'a'.repeat(36)}\nuptime 9.5\nepoch 3\ndisk 8\nlease armed 12 t\ngate 0 open\nunit 0\nLoadState=loaded\nActiveState=deactivating\nMainPID=7\nTimeoutStopUSec=1 min\ndone\n`;
  const observed = (stdout: string): unknown => {
    const reply = scriptReply({ kind: 'ended', code: 0, stdout, stderr: '' } as Ran);
    if (reply.kind !== 'done') return assert.doesNotMatch(reply.message, /\p{Cc}/u);
    assert.ok(stdout.endsWith('\ndone\n'));
    return parseProbe(reply.value, ['redis.service']);
  };
  assert.ok(observed(valid));
  await forDamaged(valid, (text) => assertPlainData(observed(text)));
});

test('a damaged unit file gives a definition, or a problem with its place', async () => {
  const valid =
    '[Service]\nType=simple\nExecStart=/bin/bot "a b" \\\n %n \\x41\nEnvironment=A=1 "B=2"\nEnvironmentFile=-/etc/bot\nTimeoutStopSec=1 min\nRestart=always\nKillSignal=SIGINT\n';
  assert.ok(parseUnitFile(valid, 'bot.service').ok);
  await forDamaged(valid, (text) => {
    const parsed = parseUnitFile(text, 'bot.service');
    if (parsed.ok) assertPlainData(parsed.definition);
    else assert.match(parsed.problem, /^bot\.service:(\d+:)? \S/);
  });
});

test('a damaged known_hosts file never accepts a key that it does not hold', async () => {
  const keyOf = (byte: number): Buffer =>
    Buffer.concat([Buffer.from('\0\0\0\x0bssh-ed25519\0\0\0\x20'), Buffer.alloc(32, byte)]);
  const line = (byte: number): string => `ssh-ed25519 ${keyOf(byte).toString('base64')}\n`;
  const valid = `ct1??.*.org,!other,[a]:2222 ${line(1)}@revoked * ${line(2)}|1|c2FsdA==|aGFzaA== ${line(3)}`;
  const host = 'ct100.trading.example.org';
  assert.equal(new KnownHosts(valid).judge(host, 22, keyOf(1)), 'accepted');
  assert.equal(new KnownHosts(`${'*'.repeat(40)}x ${line(1)}`).judge(host, 22, keyOf(1)), 'different');
  await forDamaged(valid, (text) => {
    const known = new KnownHosts(text);
    assert.equal(known.judge(host, 22, keyOf(9)), 'different');
    assertPlainData(hostKeyAlgorithms(known.keysOf(host, 22).accepted));
  });
});

test('a damaged connection string gives parameters, or an error without the password', async () => {
  for (const valid of [
    'postgres://u:hunter2@[::1]:5432,b/d%20b?sslmode=require',
    "host=a password='hunter2' dbname=d",
  ])
    await forDamaged(valid, (text) => {
      try {
        assertPlainData(parseConnectionString(text));
      } catch (cause) {
        assert.ok(cause instanceof UnderstudyError && !cause.message.includes('hunter2'));
      }
    });
});
