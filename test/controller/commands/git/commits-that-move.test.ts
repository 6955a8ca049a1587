/** The recipes of docs/gitops.md for a failback and for a manual failover, on real servers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import type { Status } from '../../../../crd/status.ts';
import { codeBlocks } from '../../../docs/code-blocks.ts';
import { isReady } from '../../../support/redis/redis-stage.ts';
import { jsonOf } from '../access/synced-group.ts';
import { followedStage } from './followed-stage.ts';

const blockWith = (text: string): string =>
  codeBlocks('gitops.md')('yaml').find((block) => block.includes(text)) ?? assert.fail(text);
const failbackAt = (epoch: unknown): object =>
  parse(blockWith('failback').replace(/\d+/, `${epoch}`)).metadata;
const approvalOf = (node: string): object => parse(blockWith('primary:').replace('ct101', node)).spec;

const isReadyOn = (node: string) => (status: Status) =>
  isReady(status) && status.currentPrimary === node && status.transition === undefined;
const waitsForApproval = ({ findings = [] }: Status): boolean =>
  findings.some(({ reason, condition }) => reason === 'FailoverIsManual' && condition === 'PrimaryAvailable');

test('a commit with the epoch fails back once, and waits for a node that is not in sync', async (t) => {
  const { stage, state, commit, run, until, sync } = await followedStage(t);
  const spec = { failover: { cooldownSeconds: 0 } };
  const failOver = async (): Promise<unknown> => {
    await stage.a.kill();
    await until('a failover', ({ currentPrimary, transition }) => currentPrimary === 'b' && !transition);
    const { epoch } = (await jsonOf(['status', ...state], [0, 1, 3])).status as Status;
    assert.match(await sync(), new RegExp(`b is primary.*understudy.dev/failback: "${epoch}"$`, 's'));
    return epoch;
  };
  commit(spec);
  run();
  await until('a ready group', isReadyOn('a'));

  commit(spec, failbackAt(await failOver()));
  assert.match(await sync(3), /^a has not become primary, but will as soon as it can/);
  await stage.b.call('SET', 'order', '1');
  await stage.a.restart();
  await until('the failback', isReadyOn('a'));
  assert.equal(String(await stage.a.call('GET', 'order')), '1');

  const epoch = await failOver();
  await stage.a.restart();
  await until('a standby that stays one', isReadyOn('b'));
  commit(spec, failbackAt(epoch));
  assert.equal(await sync(), 'In force. a is primary.');
  assert.equal(await stage.a.info('role'), 'master');
});

test('a commit approves a manual failover, also after a switchover command', async (t) => {
  const { stage, state, commit, run, until, sync } = await followedStage(t);
  const spec = { failover: { mode: 'Manual' } };
  const crash = async (node: string): Promise<void> => {
    await until('a ready group', isReadyOn(node));
    await stage.node(node).kill();
    await until('the wait for a person', waitsForApproval);
  };
  commit(spec);
  run();
  await crash('a');
  assert.doesNotMatch(await sync(), /a is primary/);
  commit({ ...spec, ...approvalOf('b') });
  assert.equal(await sync(), 'In force. b is primary.');
  assert.equal(await stage.b.info('role'), 'master');

  await stage.a.restart();
  await until('a ready group', isReadyOn('b'));
  await jsonOf(['switchover', 'a', ...state]);
  await crash('a');
  commit({ ...spec, ...approvalOf('a') });
  await sync();
  commit({ ...spec, ...approvalOf('b') });
  assert.equal(await sync(), 'In force. b is primary.');
});

test('the failback annotation approves a manual failover to the node that Git names', async (t) => {
  const { stage, commit, run, until, sync } = await followedStage(t);
  commit({});
  run();
  await until('a ready group', isReadyOn('a'));
  await stage.a.kill();
  await until('a failover', ({ currentPrimary }) => currentPrimary === 'b');
  await stage.a.restart();
  const spec = { failover: { mode: 'Manual' } };
  commit(spec);
  await sync();
  await until('a ready group', isReadyOn('b'));
  await stage.b.kill();
  commit(spec, failbackAt((await until('the wait for a person', waitsForApproval)).epoch));
  assert.equal(await sync(), 'In force. a is primary.');
  assert.equal(await stage.a.info('role'), 'master');
});
