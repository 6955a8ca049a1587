import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { DatabaseStage, postgresForFile } from '../../controller/adapters/stores/postgres/database-stage.ts';
import type { ControllerProcess } from '../../support/controller/controller-process.ts';
import { killAndWait } from '../../support/kill.ts';
import { startPair } from '../../support/redis/redis-pair.ts';
import { until } from '../../support/redis/until.ts';
import { unpackSource } from '../../support/released-source.ts';
import { latestRelease } from '../../support/releases.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const servers = postgresForFile('directly');
const patience = { timeoutMs: 90_000, everyMs: 200 };

const hasLed = ({ log }: ControllerProcess): boolean => log.includes('"leading"');
const kill = ({ child }: ControllerProcess) => killAndWait(child.pid ?? assert.fail());

test('a controller of the latest release and this one have one leader at a time, whatever our rights are', async (t) => {
  const root = unpackSource(latestRelease, temporaryFolder(t));
  const stage = await DatabaseStage.raise(servers());
  t.after(() => stage.dispose());
  const pair = await startPair();
  t.after(() => pair.stop());
  const password = join(stage.folder, 'password');
  await writeFile(password, pair.primary.password);
  const nodes = Object.entries({ a: pair.primary, b: pair.replica });
  await stage.apply('pair', {
    primary: 'a',
    nodes: nodes.map(([name, { host, port }]) => ({ name, redis: { host, port } })),
    redis: { auth: { passwordFrom: { file: password } } },
  });
  const lease = async () => {
    const [row] = await stage.sql("SELECT value FROM understudy_state WHERE kind = 'lease'");
    return (row?.value ?? {}) as Record<string, unknown>;
  };
  const untilLeading = (leader: ControllerProcess, { beats }: { beats: boolean }) =>
    until(
      `a leader ${beats ? 'with' : 'without'} beats`,
      async () => hasLed(leader) && ((await lease()).beats === true) === beats,
      patience,
    );
  /** Waits for longer than a lease. */
  const keepsFollowing = async (follower: ControllerProcess) => {
    await until('a follower', async () => follower.log.includes('"following"'), patience);
    await delay(7_000);
    assert.ok(!hasLed(follower), follower.logTail());
  };

  let released = stage.controller('released', {}, root);
  await untilLeading(released, { beats: true });
  // As 0.5.0 has left them.
  await stage.sql('REVOKE SELECT ON ALL SEQUENCES IN SCHEMA public FROM PUBLIC');
  await stage.sql('CREATE ROLE nightly LOGIN; GRANT SELECT ON ALL TABLES IN SCHEMA public TO nightly');
  await assert.rejects(stage.dump('nightly'), /permission denied for sequence/);
  let ours = stage.controller('ours');
  await keepsFollowing(ours);
  await stage.dump('nightly');
  await kill(ours);

  ours = stage.controller('ours', { databaseFrom: await stage.otherRole('usual', 'USAGE, SELECT') });
  await keepsFollowing(ours);
  await kill(released);
  await untilLeading(ours, { beats: false });

  await stage.sql('GRANT UPDATE ON ALL SEQUENCES IN SCHEMA public TO usual');
  released = stage.controller('released', {}, root);
  await untilLeading(ours, { beats: true });
  await keepsFollowing(released);
  await stage.sql('REVOKE UPDATE ON ALL SEQUENCES IN SCHEMA public FROM usual');
  await untilLeading(ours, { beats: false });
  await keepsFollowing(released);
  await kill(ours);
  await until('the release to take over', async () => hasLed(released), patience);
});
