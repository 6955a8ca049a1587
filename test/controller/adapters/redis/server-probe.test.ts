import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Answer } from '../../../../controller/adapters/redis/answers.ts';
import { GuardProbe } from '../../../../controller/adapters/redis/guard/guard-probe.ts';
import { ServerProbe } from '../../../../controller/adapters/redis/probe/server-probe.ts';

const info = `redis_version:7.0.15\r\nredis_mode:standalone\r\nrun_id:${'a'.repeat(40)}\r\nloading:0\r\nrole:master\r\nmaster_replid:${'b'.repeat(40)}\r\nmaster_repl_offset:5\r\n`;
const config: Readonly<Record<string, string>> = { 'replica-priority': '90', maxmemory: '0', save: '' };
const answerTo = ([command, word, ...names]: readonly (string | number)[]): Answer => {
  if (command === 'role') return { value: ['slave', '127.0.0.1', 6379, 'handshake', -1] };
  if (command !== 'acl' && /understudy-trial|no-/.test(names.concat(word ?? '').join(' ')))
    return { error: 'ERR syntax error' };
  if (command === 'acl') return { value: ['user default on nopass +@all', 'user bot on #12 +get'] };
  if (command === 'command') return { value: 240 };
  if (command === 'info') return { value: info };
  if (command === 'pubsub') return { value: ['__sentinel__:hello', 1] };
  assert.equal(word, 'GET');
  return { value: names.flatMap((name) => (name in config ? [name, config[String(name)]] : [])) };
};
const connection = {};
const view = (probe: ServerProbe, answer = answerTo, over = connection) => {
  const commands = probe.commands(over);
  const answers = probe.settle(over, commands, commands.map(answer));
  return probe.view(answers, {});
};

test('both ways to ask give one and the same view, without settings that the server does not know', () => {
  const probe = new ServerProbe(['maxmemory', 'save', 'replica-ignore-disk-write-errors']);
  const plain = view(probe);
  assert.deepEqual(view(probe), plain);
  assert.ok(plain.state === 'answers');
  assert.deepEqual(
    [plain.config, plain.priority, plain.otherAgent],
    [{ maxmemory: '0', save: '' }, 90, true],
  );
});

test('a server before 7.0 is asked for one name at a time', (t) => {
  t.mock.method(performance, 'now', () => 0);
  const old = (command: readonly (string | number)[]): Answer =>
    command[0] === 'info' ? { value: info.replace('7.0.15', '6.2.14') } : answerTo(command);
  const probe = new ServerProbe(['maxmemory']);
  const asksOneByOne = () =>
    probe
      .commands(connection)
      .every(([name, word, ...names]) => name !== 'config' || word !== 'GET' || names.length === 1);
  assert.ok(asksOneByOne());
  view(probe, old);
  assert.ok(asksOneByOne());
  view(probe);
  assert.equal(probe.commands(connection).length, 3);
});

const refusingUsers = (command: readonly (string | number)[]): Answer =>
  command[0] === 'acl'
    ? { error: "NOPERM this user has no permissions to run the 'acl|list' command" }
    : answerTo(command);

test('users are asked for now and then, and their rules compare whatever their order', () => {
  const probe = new ServerProbe([]);
  const first = view(probe);
  assert.ok(first.state === 'answers');
  assert.deepEqual(Object.keys(first.users ?? {}), ['default', 'bot']);
  const asked = Array.from({ length: 300 }, () => {
    const commands = probe.commands(connection);
    probe.settle(connection, commands, commands.map(answerTo));
    return commands.length > 3;
  });
  assert.equal(asked.filter(Boolean).length, 9);
  const reordered = view(new ServerProbe([]), (command) =>
    command[0] === 'acl'
      ? { value: ['user default +@all on nopass', 'user bot +get on #12'] }
      : answerTo(command),
  );
  assert.deepEqual(reordered, first);
});

test('one ACL LIST serves both the resync guard and the comparison of users', () => {
  const probe = new ServerProbe([], undefined, new GuardProbe({ node: 'a', peers: [], username: undefined }));
  let lists = 0;
  const seen = view(probe, (command) => {
    if (command.join(' ') === 'acl LIST') lists += 1;
    return answerTo(command);
  });
  assert.ok(seen.state === 'answers');
  assert.deepEqual([lists, Object.keys(seen.users ?? {})], [1, ['default', 'bot']]);
});

test('a flag that Redis adds when it loads a user from a file is no difference', () => {
  const withRules = (rules: string) =>
    view(new ServerProbe([]), (command) =>
      command[0] === 'acl' ? { value: [`user bot ${rules}`] } : answerTo(command),
    );
  assert.deepEqual(withRules('on sanitize-payload +get'), withRules('on +get'));
  assert.notDeepEqual(withRules('on skip-sanitize-payload +get'), withRules('on +get'));
});

test('a server that does not let its users be seen is no fault, and is not asked again for an hour of looks', (t) => {
  // The list of all settings is read by the clock.
  t.mock.method(performance, 'now', () => 0);
  const probe = new ServerProbe([]);
  const seen = view(probe, refusingUsers);
  assert.ok(seen.state === 'answers');
  assert.equal(seen.users, undefined);
  const asked: string[] = [];
  const noting = (command: readonly (string | number)[]): Answer => {
    asked.push(String(command[0]));
    return refusingUsers(command);
  };
  const count = (name: string) => asked.filter((one) => one === name).length;
  for (let second = 0; second < 3600; second += 1) view(probe, noting);
  assert.deepEqual([count('acl'), count('replicaof'), asked.length], [0, 5, 3600 * 3 + 5 * 6]);
  view(probe, noting);
  assert.equal(count('acl'), 1);
});

const withoutRight =
  (...commands: readonly string[]) =>
  (command: readonly (string | number)[]): Answer =>
    commands.some(
      (name) =>
        name ===
        command
          .slice(0, name.includes('|') ? 2 : 1)
          .join('|')
          .toLowerCase(),
    )
      ? { error: 'NOPERM this user has no permissions' }
      : answerTo(command);

test('what a failover needs is tried once a connection, and now and then while a right is missing', () => {
  const probe = new ServerProbe([]);
  const denied = view(probe, withoutRight('replicaof', 'config|set'));
  assert.ok(denied.state === 'answers');
  assert.deepEqual(denied.deniedCommands, ['replicaof', 'config|set']);
  const asked = Array.from({ length: 31 }, () =>
    probe.commands(connection).some(([name]) => name === 'replicaof'),
  );
  assert.equal(asked.filter(Boolean).length, 1);
  const granted = view(probe, answerTo, {});
  assert.ok(granted.state === 'answers' && granted.deniedCommands === undefined);
});

test('a command that redis.conf renames is reported before a failover needs it', () => {
  const seen = view(new ServerProbe([]), (command) =>
    command[0] === 'replicaof' ? { error: "ERR unknown command 'replicaof', with args" } : answerTo(command),
  );
  assert.deepEqual(seen.state === 'answers' && seen.renamedCommands, ['replicaof']);
});

test('a server that is loading is asked again for what a failover needs', () => {
  const probe = new ServerProbe([]);
  view(probe, () => ({ error: 'LOADING Redis is loading the dataset in memory' }));
  assert.ok(probe.commands(connection).some(([name]) => name === 'replicaof'));
});

test('a replica whose link is down is asked how far it has come in connecting', () => {
  const down = `${info.replace('role:master', 'role:slave')}master_host:a\r\nmaster_port:1\r\nmaster_link_status:down\r\n`;
  const answer = (command: readonly (string | number)[]): Answer =>
    command[0] === 'info' ? { value: down } : answerTo(command);
  const probe = new ServerProbe([]);
  view(probe, answer);
  const second = view(probe, answer);
  assert.ok(second.state === 'answers' && second.role === 'replica' && second.isInHandshake);
  view(probe);
  assert.ok(!probe.commands(connection).some(([name]) => name === 'role'));
});
