import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';
import { openGroup } from '../../../../controller/commands/access/open-group.ts';
import { runProgram } from '../../../../controller/commands/cli/program.ts';
import { untilTrue } from '../../../../controller/commands/operations/follow-status.ts';
import type { GroupAccess, SpecEdit } from '../../../../controller/ports/group-access.ts';
import { Masker } from '../../../../controller/ports/secret.ts';
import { paintFor } from '../../../../controller/serve/render/paint.ts';
import type { Status } from '../../../../crd/status.ts';
import { Bots, botUnit } from '../../../e2e/kubernetes/bots.ts';
import { pairOf, type RedisPair } from '../../../support/redis/redis-pair.ts';
import { RedisStage } from '../../../support/redis/redis-stage.ts';
import type { Deploy, Deployment } from './deployment.ts';

type Document = Readonly<Record<string, unknown>>;

/** A Redis pair with a program, whose spec is applied again every second. */
export interface SyncedGroup {
  readonly deploy: Deploy;
  readonly deployment: Deployment;
  readonly access: GroupAccess;
  readonly pair: RedisPair;
  readonly bots: Bots;
  readonly folder: string;
  /** How many notifications the webhook has received. */
  notifications(): number;
  sync(): Promise<void>;
  /** Runs a command that edits the spec. The sync waits until the edit is in Git too, as the warning advises. */
  committing(edit: SpecEdit, command: () => Promise<Document>): Promise<Document>;
  until(isMet: (status: Status) => boolean): Promise<void>;
}

/** Runs a command with --json, checks its exit code, and returns its document with `stderr` added. */
export async function jsonOf(args: readonly string[], codes: readonly number[] = [0]): Promise<Document> {
  let [out, err] = ['', ''];
  const paint = paintFor(false, {});
  // In this process, because loading the Kubernetes client takes longer than most commands.
  const code = await runProgram([...args, '--json'], {
    out: (text) => {
      out += text;
    },
    err: (text) => {
      err += text;
    },
    raw: () => assert.fail('escape sequences were written to a pipe'),
    masker: new Masker(),
    drain: async () => undefined,
    isClosed: false,
    isInteractive: false,
    showsProgress: false,
    columns: 100,
    rows: 24,
    paint,
    errPaint: paint,
  });
  assert.ok(codes.includes(code), `${args.join(' ')} exited with ${code}\n${out}${err}`);
  return { ...(JSON.parse(out.trimEnd().split('\n').at(-1) ?? '') as Document), stderr: err };
}

export async function syncedGroup(t: TestContext, deploy: Deploy): Promise<SyncedGroup> {
  let timer: NodeJS.Timeout | undefined;
  let queue: Promise<unknown> = Promise.resolve();
  let stopController: (() => Promise<unknown>) | undefined;
  t.after(async () => {
    clearInterval(timer);
    await queue;
    await stopController?.();
  });
  const deployment = await deploy(t);
  const stage = new RedisStage({ hosts: true });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  const bots = new Bots(stage);
  let notifications = 0;
  const webhook = createServer((_request, response) => {
    notifications += 1;
    response.end();
  }).listen(0, '127.0.0.1');
  t.after(() => webhook.close());
  await once(webhook, 'listening');
  const url = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`;
  const nodes = stage.nodeSpecs;
  stage.addUnit('check.service', () => '/bin/true', ['Type=oneshot']);
  const spec = {
    primary: 'a',
    paused: false,
    nodes,
    redis: { auth: { passwordFrom: await deployment.secret('password', stage.a.password) } },
    units: [{ name: botUnit, check: 'check.service' }],
    failover: { cooldownSeconds: 0 },
    switchover: { trialSeconds: 0 },
    notify: [{ webhook: { urlFrom: await deployment.secret('webhook', url) } }],
  };
  const inTurn = <T>(work: () => Promise<T>): Promise<T> => {
    const result = queue.then(work);
    queue = result.catch(() => undefined);
    return result;
  };
  const sync = () => inTurn(() => deployment.apply(spec));
  await sync();
  timer = setInterval(() => void sync().catch(assert.ifError), 1_000);
  const access = await openGroup(deployment.choice);
  t.after(() => access.close());
  const run: Deployment['run'] = () => {
    const stop = deployment.run();
    stopController = stop;
    return stop;
  };
  return {
    ...{ deploy, access, pair: pairOf(stage), bots, folder: stage.folder, sync },
    deployment: { ...deployment, run },
    notifications: () => notifications,
    committing: (edit, command) =>
      inTurn(() => command().finally(() => deployment.apply(Object.assign(spec, edit)))),
    until: async (isMet) =>
      assert.ok(await untilTrue(access, 60, isMet), JSON.stringify(await access.record())),
  };
}
