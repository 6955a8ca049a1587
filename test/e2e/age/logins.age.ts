/** FailoverReady says the same with connections that have outlived their logins as it does with new ones. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { conditionOf, isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { wholeSecond } from '../../../reconcilers/facts/iso-time.ts';
import { NodeStage } from '../../deploy/node-script/node-stage.ts';
import { type DatedCertificate, DatedCertificates, dayMs } from '../../support/redis/dated-certificates.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { keyIn, Sshd } from '../../support/ssh/sshd.ts';

const probeMs = 25;
const patience = { timeoutMs: 90_000, everyMs: 50 };

const findingOf = ({ findings = [] }: Status, reason: string, subject: string) =>
  findings.find((one) => one.reason === reason && one.subject === subject);

/** Waits for the verdict, and returns the status that has it. */
const verdict = (stage: RedisStage, isReady: boolean): Promise<Status> =>
  stage.untilStatus(
    `FailoverReady to be ${isReady}`,
    (status) => conditionOf(status, 'FailoverReady')?.status === (isReady ? 'True' : 'False'),
    patience,
  );

/** Returns a function that writes the group with another `killAfterSeconds`. After such an edit, the controller drops every connection. */
function editor(stage: RedisStage, spec: object): () => void {
  let killAfterSeconds = 2;
  return () => {
    killAfterSeconds = killAfterSeconds === 2 ? 3 : 2;
    stage.writeGroup({ ...spec, failover: { fencing: 'BestEffort', killAfterSeconds } });
  };
}

/** `why`: the obstacle that the new connections find. A login that is merely under way does not count. */
async function assertSameAfterDrop(stage: RedisStage, edit: () => void, why?: RegExp): Promise<void> {
  const before = await stage.status();
  assert.equal(isTrue(before, 'FailoverReady'), why === undefined);
  edit();
  await stage.untilStatus(
    'the same verdict over new connections',
    (status) => {
      const { reason, message = '', observedGeneration = 0 } = conditionOf(status, 'FailoverReady') ?? {};
      if (observedGeneration <= (before.observedGeneration ?? 0)) return false;
      return why === undefined
        ? isTrue(status, 'FailoverReady')
        : reason !== 'NewLoginFails' && why.test(message);
    },
    patience,
  );
}

async function withHosts(t: TestContext) {
  const stage = new RedisStage({ probeMs });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  const key = keyIn(join(stage.folder, 'key'));
  const hosts: Sshd[] = [];
  for (const { name, pid, directory } of stage.nodes) {
    const machine = await NodeStage.set(['dash']);
    await machine.put(
      'root/etc/understudy/stage.conf',
      `redis-unit redis-server.service\ndata ${directory}\n`,
    );
    await machine.unit('redis-server.service', 'active', { MainPID: String(pid), SubState: 'running' });
    const sshd = await Sshd.start(
      join(stage.folder, `sshd-${name}`),
      `command="sh ${await machine.installed()} --forced" ${key}`,
    );
    t.after(() => sshd.stop().then(() => machine.strike()));
    hosts.push(sshd);
  }
  stage.writeFile('known-hosts', hosts.map(({ knownHost }) => knownHost).join(''));
  const edit = editor(stage, {
    nodes: stage.nodeSpecs.map((node, at) => ({ ...node, ssh: hosts[at]?.target })),
    ssh: {
      privateKeyFrom: { file: join(stage.folder, 'key') },
      knownHostsFrom: { file: join(stage.folder, 'known-hosts') },
    },
  });
  edit();
  stage.startController();
  await verdict(stage, true);
  return { stage, edit, standby: hosts[1] as Sshd, key };
}

const year = { leftMs: 365 * dayMs };

async function withTls(t: TestContext) {
  const stage = new RedisStage({ probeMs });
  t.after(() => stage.stop());
  await stage.startServers();
  const certificates = new DatedCertificates(join(stage.folder, 'tls'));
  const at = (name: string): string => join(stage.folder, name);
  const ports = [await freePort(), await freePort()];
  const root = certificates.authority('root', year);
  const middle = certificates.authority('middle', { ...year, issuer: root });
  const server = certificates.leaf({ ...year, issuer: middle });
  let files = 0;
  // Redis reloads its certificate when the name of the file changes.
  const serve = async (intermediate: DatedCertificate): Promise<void> => {
    files += 1;
    stage.writeFile(`${files}.crt`, server.pem + intermediate.pem);
    for (const [index, node] of stage.nodes.entries())
      await node.call(
        ...['CONFIG', 'SET', 'tls-cert-file', at(`${files}.crt`), 'tls-key-file', server.keyFile],
        ...['tls-ca-cert-file', root.certificateFile, 'tls-auth-clients', 'no', 'tls-replication', 'yes'],
        ...['tls-port', String(ports[index]), 'repl-diskless-sync-delay', '0'],
      );
  };
  await serve(middle);
  await stage.b.call('REPLICAOF', '127.0.0.1', String(ports[0]));
  stage.writeFile('ca.crt', root.pem);
  const edit = editor(stage, {
    nodes: stage.nodes.map(({ name }, index) => ({ name, redis: { host: '127.0.0.1', port: ports[index] } })),
    redis: { auth: { passwordFrom: { file: stage.passwordFile } }, tls: { caFrom: { file: at('ca.crt') } } },
  });
  edit();
  stage.startController();
  await verdict(stage, true);
  return { stage, edit, certificates, root, middle, serve };
}

const naming = ({ name, to }: DatedCertificate): RegExp => new RegExp(`"CN=${name}".* at ${wholeSecond(to)}`);

const untilWarnedOf = (stage: RedisStage, certificate: DatedCertificate): Promise<Status> =>
  stage.untilStatus(
    `a warning about ${certificate.name}`,
    (status) => naming(certificate).test(findingOf(status, 'CertificateExpiring', 'b')?.message ?? ''),
    patience,
  );

/** The open connections still serve, and the primary has stayed. */
async function untilNoNewLogin(stage: RedisStage, why: RegExp): Promise<void> {
  const status = await stage.untilStatus(
    'a new login to fail',
    (one) => conditionOf(one, 'FailoverReady')?.reason === 'NewLoginFails',
    patience,
  );
  assert.match(conditionOf(status, 'FailoverReady')?.message ?? '', why);
  assert.ok(isTrue(status, 'Ready'));
  assert.equal(status.currentPrimary, 'a');
}

const untilClear = (stage: RedisStage): Promise<Status> =>
  stage.untilStatus(
    'FailoverReady, without a finding about logins or certificates',
    (status) =>
      isTrue(status, 'FailoverReady') &&
      !status.findings?.some(({ reason }) => ['NewLoginFails', 'CertificateExpiring'].includes(reason)),
    patience,
  );

/** The test's copy of the node script differs from the controller's, which only an open connection shows. */
const isConnectedToStandby = (status: Status): boolean => findingOf(status, 'script', 'b') !== undefined;

/** On a busy machine a probe may time out, which closes the connection too early. Then this begins again. */
async function lockOut(stage: RedisStage, lock: () => unknown, unlock: () => unknown): Promise<void> {
  for (let round = 0; round < 3; round += 1) {
    await stage.untilStatus('a connection to b', isConnectedToStandby, patience);
    await lock();
    if (isConnectedToStandby(await verdict(stage, false))) return;
    await unlock();
  }
}

describe('FailoverReady is the same after every connection is dropped', { concurrency: true }, () => {
  test('while AllowUsers or a lost sudo rule locks the controller out, and after the repair', async (t) => {
    const { stage, edit, standby, key } = await withHosts(t);
    await assertSameAfterDrop(stage, edit);

    // Any edit of the spec ends the backoff of the refused login.
    const repair = async (): Promise<void> => {
      await standby.restart();
      edit();
    };
    await lockOut(stage, () => standby.restart('AllowUsers somebody-else'), repair);
    await untilNoNewLogin(stage, /SSH connection to b .* does not take the key/s);
    await assertSameAfterDrop(stage, edit, /does not take the key/);
    await repair();
    await untilClear(stage);
    await assertSameAfterDrop(stage, edit);

    const line = readFileSync(join(stage.folder, 'sshd-b/authorized_keys'), 'utf8');
    const withoutSudo = `command="echo 'sudo: a password is required' >&2; exit 1" ${key}`;
    await lockOut(
      stage,
      () => standby.authorize(withoutSudo),
      () => standby.authorize(line),
    );
    await untilNoNewLogin(stage, /sudo/);
    standby.authorize(line);
    await untilClear(stage);
    await assertSameAfterDrop(stage, edit);
  });

  test('when an intermediate or the authority has expired, and after its renewal', async (t) => {
    const { stage, edit, certificates, root, middle, serve } = await withTls(t);
    await assertSameAfterDrop(stage, edit);

    const middleWith = (leftMs: number) =>
      certificates.authority('middle', { leftMs, issuer: root, renews: middle });
    const [expiring, expired] = [middleWith(2 * dayMs), middleWith(-dayMs)];
    await serve(expiring);
    assert.ok(isTrue(await untilWarnedOf(stage, expiring), 'FailoverReady'));
    await serve(middle);
    await untilClear(stage);
    await serve(expired);
    await untilNoNewLogin(stage, naming(expired));
    await assertSameAfterDrop(stage, edit, naming(expired));
    await serve(middle);
    await untilClear(stage);
    await assertSameAfterDrop(stage, edit);

    // The controller has this long to connect with the new file.
    const ending = certificates.authority('root', { leftMs: 15_000, renews: root });
    stage.writeFile('ca.crt', ending.pem);
    await untilWarnedOf(stage, ending);
    await untilNoNewLogin(stage, naming(ending));
    await assertSameAfterDrop(stage, edit, naming(ending));
    stage.writeFile('ca.crt', ending.pem + root.pem);
    await untilClear(stage);
    await assertSameAfterDrop(stage, edit);
  });
});
