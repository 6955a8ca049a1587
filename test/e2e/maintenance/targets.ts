import assert from 'node:assert/strict';
import { chmod, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Backup } from '../../../controller/adapters/backup/manifest.ts';
import { GroupStage } from '../../controller/commands/cli/group-stage.ts';
import { fill } from './keys.ts';
import { S3Server } from './s3-server.ts';
import { onSmallDisk } from './small-disk.ts';

export interface Tried {
  readonly what: string;
  readonly ok: boolean;
  readonly said: string;
}

interface Made {
  readonly backup?: Backup;
  readonly message?: string;
}

const count = 20_000;
const bytes = 2_000;

/** Backups to real places, some of which fail half-way, and backups that are no good. */
export class Targets {
  readonly tried: Tried[] = [];
  made = 0;
  verified = 0;
  readonly #stage: GroupStage;
  readonly #server: S3Server;

  private constructor(stage: GroupStage, server: S3Server) {
    this.#stage = stage;
    this.#server = server;
  }

  static async tryAll(say: (line: string) => void): Promise<Targets> {
    // It takes 20 s until this one stores anything large.
    const server = await S3Server.start();
    const stage = await GroupStage.start();
    const targets = new Targets(stage, server);
    try {
      await fill(stage.pair.primary, count, bytes);
      await stage.runController();
      for (const [what, run] of Object.entries(targets.#cases())) {
        const problem = await run().then(
          (said) => ({ ok: true, said }),
          (cause: unknown) => ({ ok: false, said: cause instanceof Error ? cause.message : String(cause) }),
        );
        targets.tried.push({ what, ...problem });
        say(`${problem.ok ? 'ok    ' : 'FAILED'} ${what}: ${problem.said.split('\n')[0]}`);
      }
    } finally {
      await stage.stop();
      await server.stop();
    }
    return targets;
  }

  #cases(): Readonly<Record<string, () => Promise<string>>> {
    const folder = join(this.#stage.folder, 'backups');
    return {
      'to a folder': () => this.#good('backup', '--to', folder),
      'to a full disk': () =>
        onSmallDisk(async (disk) => {
          const { backup, message = '' } = await this.#command<Made>('backup', '--to', disk);
          assert.equal(backup, undefined);
          assert.match(message, /ENOSPC/);
          const { backups } = await this.#command<{ backups: readonly Backup[] }>('backups', '--to', disk);
          assert.deepEqual(backups, []);
          return message;
        }),
      'one that was cut short': () =>
        this.#spoiled(
          folder,
          async (file, { bytes: size }) => truncate(file, Math.floor(size / 2)),
          /end of file|damaged/,
        ),
      'one with a wrong byte': () =>
        this.#spoiled(
          folder,
          async (file) => {
            const data = await readFile(file);
            data[data.length - 20_000] = (data.at(-20_000) ?? 0) ^ 1;
            await writeFile(file, data);
          },
          /damaged|cannot be read/,
        ),
      'one that is too large for this machine': () => this.#tooLarge(folder),
      'to a bucket': () =>
        this.#inBucket(async () => {
          const output = await this.#good('backup');
          const { backups } = await this.#command<{ backups: readonly Backup[] }>('backups');
          assert.equal(backups.length, 1);
          return output;
        }),
      'to a bucket whose server ends half-way': () =>
        this.#inBucket(async (server) => {
          const running = this.#command<Made>('backup');
          await delay(1_200);
          await server.stop();
          const { backup, message = '' } = await running;
          assert.equal(backup, undefined);
          assert.match(message, /127\.0\.0\.1/);
          return message;
        }),
    };
  }

  async #command<T>(...args: readonly string[]): Promise<T> {
    const { out, err } = await this.#stage.command(...args, '--json');
    const line = out.trim().split('\n').at(-1) ?? '';
    if (line === '') throw new Error(err.slice(-500));
    return JSON.parse(line) as T;
  }

  async #good(...args: readonly string[]): Promise<string> {
    const { backup, message } = await this.#command<Made>(...args);
    assert.ok(backup, message);
    this.made += 1;
    if (backup.problem === undefined && backup.keys === count) this.verified += 1;
    assert.deepEqual([backup.keys, backup.problem], [count, undefined]);
    return `${backup.keys} keys, ${backup.bytes} bytes`;
  }

  async #inBucket(work: (server: S3Server) => Promise<string>): Promise<string> {
    const server = this.#server;
    const { file, folder } = this.#stage;
    const text = await readFile(file, 'utf8');
    const { accessKeyId, secretAccessKey } = server.login;
    await writeFile(join(folder, 'id'), accessKeyId);
    await writeFile(join(folder, 'key'), secretAccessKey);
    const s3 = `endpoint: ${server.endpoint}, accessKeyIdFrom: { file: ${folder}/id }, secretAccessKeyFrom: { file: ${folder}/key }`;
    await writeFile(file, `${text}  backup: { to: { s3: { ${s3} } } }\n`);
    try {
      return await work(server);
    } finally {
      await writeFile(file, text);
    }
  }

  async #spoiled(
    folder: string,
    spoil: (file: string, backup: Backup) => Promise<void>,
    says: RegExp,
  ): Promise<string> {
    const { backup } = await this.#command<Required<Made>>('backup', '--to', folder);
    const file = join(folder, 'stage', `${backup.id}.rdb.gz`);
    await chmod(file, 0o600);
    await spoil(file, backup);
    const { err } = await this.#stage.command('restore', backup.id, '--keys', '*', '--to', folder);
    await rm(file);
    assert.match(err, says);
    return err.trim().split('\n').at(-1) ?? '';
  }

  async #tooLarge(folder: string): Promise<string> {
    const { backup } = await this.#command<Required<Made>>('backup', '--to', folder);
    const file = join(folder, 'stage', `${backup.id}.json`);
    await chmod(file, 0o600);
    await writeFile(file, (await readFile(file, 'utf8')).replace(/("memoryBytes": )\d+/, '$199999999999999'));
    const { compared } = await this.#command<{ compared: number }>('diff', backup.id, '--to', folder);
    assert.equal(compared, count);
    return `${compared} keys were compared without loading it`;
  }
}
