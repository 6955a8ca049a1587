import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { stringify } from 'yaml';
import { usingGroup } from '../../../../controller/commands/access/open-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { ControllerProcess } from '../../../support/controller/controller-process.ts';
import { groupManifest } from '../../../support/redis/group-manifest.ts';
import { RedisStage, type RedisStageOptions } from '../../../support/redis/redis-stage.ts';
import { jsonOf } from '../access/synced-group.ts';
import { Origin } from './origin.ts';

/** Real servers, and a controller that fetches their group only when `sync` asks for it. */
export async function followedStage(t: TestContext, options: RedisStageOptions = {}) {
  const [origin, stage] = [new Origin(), new RedisStage({ server: { password: '' }, ...options })];
  t.after(() => stage.stop().then(() => origin.remove()));
  await stage.startServers({ inSync: true });
  const state = ['--state-dir', join(origin.root, 'state')];
  const choice = { file: join(origin.root, 'state/git-groups') };
  const commit = (spec: object, metadata: object = {}): string =>
    origin.commit({
      'one.yaml': stringify(
        groupManifest('one', { primary: 'a', nodes: stage.nodeSpecs, ...spec }, metadata),
      ),
    });
  const run = (): void => {
    const flags = ['--git', origin.url, '--git-interval', '3600', '--probe-ms', '200', ...state];
    stage.controllers.push(new ControllerProcess(['run', ...flags]));
  };
  const until = (what: string, passes: (status: Status) => boolean | undefined): Promise<Status> =>
    stage.until(what, async () => {
      const record = await usingGroup(choice, (access) => access.record()).catch(() => undefined);
      return record !== undefined && passes(record.status) ? record.status : undefined;
    });
  /** Returns what `sync` says about the group. */
  const sync = async (code = 0): Promise<string> => {
    const { groups } = await jsonOf(['sync', '--timeout', '60', ...state], [code]);
    return (groups as { message: string }[]).map(({ message }) => message).join();
  };
  return { stage, state, commit, run, until, sync };
}
