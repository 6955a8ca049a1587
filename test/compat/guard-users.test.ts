import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { cp, readFile, rm } from 'node:fs/promises';
import { describe, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { GuardState } from '../../controller/adapters/redis/guard/guard-state.ts';
import { Membership } from '../../controller/adapters/redis/membership/membership.ts';
import { Secret } from '../../controller/ports/secret.ts';
import { isTrue } from '../../reconcilers/facts/condition-of.ts';
import { repository } from '../docs/reference/extract/source-tree.ts';
import { info } from '../support/redis/info.ts';
import { until } from '../support/redis/until.ts';
import { Deployment } from './deployment.ts';
import { untilStandbyAdmits } from './record-guard.ts';
import { installFiles } from './recording.ts';
import { releaseFile, releasesWith } from './releases.ts';
import { advanceOffset } from './sample-data.ts';

const nodes = ['a', 'b'] as const;
const read = (file: string): Promise<string> => readFile(file, 'utf8');

/** The lines that make up the guard on a node. Its own user holds a stamp that changes with each save. */
const guardLines = (node: string, text: string): string[] =>
  text
    .split('\n')
    .filter((line) => /^(masteruser|user) /.test(line))
    .map((line) =>
      line.startsWith(`user understudy-replica-${node} `) ? line.replace(/#\w+/, '#STAMP') : line,
    )
    // Redis orders the rules at random, and adds this default when it loads a user.
    .map((line) => line.replace(' sanitize-payload', '').split(' ').sort().join(' '))
    .sort();

/** Starts the controller, and waits until it has observed the servers and has nothing left to do. */
async function resume(group: Deployment): Promise<void> {
  const stored = await group.stage.status();
  group.startController();
  await group.untilObservedAfter(stored);
  await group.until(
    'the guard to be on',
    (status) => isTrue(status, 'Ready') && isTrue(status, 'ResyncGuarded') && !status.configNotSaved?.length,
  );
  await untilStandbyAdmits(group);
}

/** The recorded ACL LIST, in which the peer's user also accepts the password with the group's mark. */
async function migrated(group: Deployment, node: 'a' | 'b'): Promise<string> {
  const peer = node === 'a' ? 'b' : 'a';
  const masterauth = await until('the mark', async () => {
    const saved = await Promise.all(
      [peer, node].map((name) => read(group.servers[name as 'a' | 'b'].configFile)),
    );
    const [theirs, own] = saved.map((text) => /^masterauth "(understudy-group-.*)"/m.exec(text)?.[1]);
    return own && theirs;
  });
  const user = `user understudy-replica-${peer} `;
  const [recorded, marked] = [await read(group.path(`${node}.acl`)), hash('sha256', masterauth)];
  return recorded.includes(marked) ? recorded : recorded.replace(user, `${user}#${marked} `);
}

/** Absent in the recording of a release that had no mark. */
const recordedMark = async (group: Deployment, node: string): Promise<string | undefined> =>
  /^masterauth "(understudy-group-.*)"/m.exec(await read(group.path(`${node}.conf`)))?.[1];

async function assertGuardIsAsRecorded(group: Deployment): Promise<void> {
  for (const node of nodes) {
    const server = group.servers[node];
    const expected = await migrated(group, node);
    const users = (await (await server.admin()).acl('LIST')) as string[];
    assert.deepEqual(guardLines(node, users.join('\n')), guardLines(node, expected));
    const mark = await recordedMark(group, node);
    if (mark === undefined) continue;
    assert.deepEqual(await server.call('CONFIG', 'GET', 'masterauth'), ['masterauth', mark]);
    assert.equal((await group.stage.status()).groupId, mark.split('-')[2]);
  }
}

for (const release of releasesWith('guard'))
  describe(`the guard users of ${release}`, { concurrency: 2 }, () => {
    const recording = releaseFile(release, 'guard');

    test('in running servers are kept, and the replica stays connected', async () => {
      await using group = await Deployment.start(repository);
      const primary = await group.servers.a.admin();
      await advanceOffset(primary);
      await installFiles(group, recording);
      const password = new Secret(group.servers.a.password);
      const membership = new Membership(group.stage.nodeSpecs, await group.stage.status());
      for (const node of nodes) {
        const admin = await group.servers[node].admin();
        const users = (await read(group.path(`${node}.acl`))).trim().split('\n');
        for (const line of users) await admin.call('ACL', 'SETUSER', ...line.split(' ').slice(1));
        const masteruser = /^masteruser "?([\w-]+)/m.exec(await read(group.path(`${node}.conf`)))?.[1] ?? '';
        await admin.config('SET', 'masteruser', masteruser);
        const masterauth = (await recordedMark(group, node)) ?? '';
        if (masterauth !== '') await admin.config('SET', 'masterauth', masterauth);
        const guard = new GuardState(
          {
            node,
            peers: nodes.filter((peer) => peer !== node),
            username: undefined,
            ...(masterauth !== '' && { membership, password }),
          },
          {
            info: { value: await admin.info() },
            counts: undefined,
            users: { value: users },
            masteruser,
            masterauth,
          },
        );
        assert.ok(guard.isOn && guard.isSetUp && guard.view.isOutdated !== true, JSON.stringify(guard.view));
        assert.ok(
          guard.safe.configRewrites > 0 && guard.safe.configRewrites < 100,
          'the stamp is understood',
        );
      }
      await primary.call('CLIENT', 'KILL', 'TYPE', 'replica');
      await until('the guard user to connect', async () =>
        String(await primary.call('CLIENT', 'LIST', 'TYPE', 'replica')).includes('user=understudy-replica-b'),
      );
      await group.servers.b.untilLinked();
      const { sync_full, sync_partial_ok } = await info(primary, 'stats');
      await resume(group);
      await assertGuardIsAsRecorded(group);
      assert.partialDeepStrictEqual(await info(primary, 'stats'), { sync_full, sync_partial_ok });
    });

    test('in redis.conf keep the replica out after a restart, until the controller admits it', async () => {
      await using group = await Deployment.start(repository);
      await installFiles(group, recording);
      for (const node of nodes) await group.servers[node].kill();
      for (const node of nodes) {
        await cp(group.path(`${node}.conf`), group.servers[node].configFile);
        await group.servers[node].restart();
      }
      const primary = await group.servers.a.admin();
      await until('the replica to be rejected', async () =>
        String(await primary.call('ACL', 'LOG')).includes('understudy-replica-b'),
      );
      await primary.config('SET', 'repl-diskless-sync-delay', '0');
      // The recorded status has seen data that these servers lack.
      await rm(group.path('group.status.json'));
      await resume(group);
      await assertGuardIsAsRecorded(group);
      for (const node of nodes) {
        const peerUser = new RegExp(`^user understudy-replica-${node === 'a' ? 'b' : 'a'} .*`, 'm');
        const marked = peerUser.exec(await migrated(group, node))?.[0].replace(' on ', ' off ');
        const recorded = await read(group.path(`${node}.conf`));
        const saved = guardLines(node, await read(group.servers[node].configFile));
        // A standby that saved its mark before it was in sync has left its peer's disabled user as it was.
        if (node === 'b' && isDeepStrictEqual(saved, guardLines(node, recorded))) continue;
        assert.deepEqual(saved, guardLines(node, `${recorded.replace(peerUser, '')}\n${marked}`));
      }
    });
  });
