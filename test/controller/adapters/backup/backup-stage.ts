import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { type Copy, findCopy } from '../../../../controller/adapters/backup/find-copy.ts';
import type { KeyNames } from '../../../../controller/adapters/backup/keys/compare-keys.ts';
import { compareKeys } from '../../../../controller/adapters/backup/keys/compare-keys.ts';
import type { KeySelection } from '../../../../controller/adapters/backup/keys/key-source.ts';
import { LivePrimary } from '../../../../controller/adapters/backup/keys/live-primary.ts';
import { type RestoredKeys, restoreKeys } from '../../../../controller/adapters/backup/keys/restore-keys.ts';
import { serialQueue } from '../../../../controller/adapters/backup/load-queue.ts';
import { type BackupResult, manualBackup } from '../../../../controller/adapters/backup/manual-backup.ts';
import { closeNodes, connectNodes } from '../../../../controller/commands/operations/connect-nodes.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { parseFailoverGroup } from '../../../../crd/parse.ts';
import { RealGroup } from '../../../e2e/servers/real-group.ts';
import { putRedisOnPath, redisBinary } from '../../../support/redis/redis-binary.ts';
import { until } from '../../../support/redis/until.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const secrets = { read: (): never => assert.fail('the group has no secrets') };
const ignore = (): void => undefined;

export function setEnv(t: TestContext, name: string, value: string): void {
  const before = process.env[name];
  process.env[name] = value;
  t.after(() => {
    if (before === undefined) delete process.env[name];
    else process.env[name] = before;
  });
}

/** A real primary and replica, with the backup operations called in this process. */
export class BackupStage {
  readonly secrets = secrets;
  readonly servers: RealGroup;
  readonly group: FailoverGroup;
  readonly nodes: readonly GroupNode[];

  private constructor(servers: RealGroup, group: FailoverGroup, nodes: readonly GroupNode[]) {
    this.servers = servers;
    this.group = group;
    this.nodes = nodes;
  }

  static async start(t: TestContext, config: readonly string[] = []): Promise<BackupStage> {
    putRedisOnPath();
    const debug = execFileSync(redisBinary(), ['--version']).includes(' v=6.')
      ? []
      : ['enable-debug-command yes'];
    const servers = await RealGroup.withoutController(t, {
      config: { all: [...debug, 'repl-diskless-sync no', ...config] },
      spec: {
        redis: { config: { 'repl-diskless-sync-delay': '0' } },
        backup: { keep: 2, schedule: '0 0 29 2 *', to: { directory: temporaryFolder(t) } },
      },
      hosts: true,
    });
    const parsed = parseFailoverGroup(await readFile(servers.file, 'utf8'), servers.file);
    assert.ok('group' in parsed);
    const nodes = await connectNodes({ group: parsed.group, secrets }, { commandTimeoutMs: 30_000 });
    t.after(() => closeNodes(nodes));
    return new BackupStage(servers, parsed.group, nodes);
  }

  async replicated(): Promise<void> {
    const { a, b } = this.servers;
    await until(
      'the replica to catch up',
      async () =>
        (await b.info('master_link_status')) === 'up' &&
        (await a.info('master_repl_offset')) === (await b.info('master_repl_offset')),
      { everyMs: 100 },
    );
  }

  async backUp(): Promise<BackupResult> {
    await this.replicated();
    const { signal } = new AbortController();
    return manualBackup(
      {
        group: this.group,
        status: {},
        secrets,
        connect: async () => this.nodes,
        say: ignore,
        signal,
        loads: serialQueue(),
      },
      {},
    );
  }

  async latest(): Promise<Copy> {
    return findCopy(this, { primaryReplicationId: await this.servers.a.info('master_replid') }, 'latest');
  }

  async diff(
    selection: Partial<KeySelection> = {},
  ): Promise<Record<'missing' | 'otherValue' | 'otherExpiry', string[]>> {
    const found = await this.#onPrimary(selection, (...sides) =>
      compareKeys(...sides, Number.POSITIVE_INFINITY),
    );
    const names = (list: KeyNames): string[] => [...list.pages()].flat().sort();
    return {
      missing: names(found.missing),
      otherValue: names(found.otherValue),
      otherExpiry: names(found.otherExpiry),
    };
  }

  restore({
    replace = false,
    ...selection
  }: Partial<KeySelection> & { replace?: boolean } = {}): Promise<RestoredKeys> {
    return this.#onPrimary(selection, (...sides) => restoreKeys(...sides, replace));
  }

  async #onPrimary<T>(
    selection: Partial<KeySelection>,
    work: (selection: KeySelection, primary: LivePrimary) => Promise<T>,
  ): Promise<T> {
    const primary = new LivePrimary(this.nodes[0] as GroupNode);
    try {
      await primary.connect();
      return await work(
        {
          copy: await this.latest(),
          pattern: '*',
          progress: { step: ignore, advance: ignore },
          ...selection,
        },
        primary,
      );
    } finally {
      primary.close();
    }
  }
}
