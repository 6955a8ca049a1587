import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { S3mini } from 's3mini';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { until } from '../../support/redis/until.ts';

const unpacked = join(import.meta.dirname, '../../../.cache/conda/seaweedfs/bin/weed');
const login = { accessKeyId: 'backup', secretAccessKey: 'secret-of-the-bucket' };

/** A real store that speaks S3 (SeaweedFS), with one bucket. */
export class S3Server {
  readonly endpoint: string;
  readonly login = login;
  readonly #folder: string;
  readonly #process: ReturnType<typeof spawn>;

  private constructor(endpoint: string, folder: string, process: ReturnType<typeof spawn>) {
    this.endpoint = endpoint;
    this.#folder = folder;
    this.#process = process;
  }

  static async start(): Promise<S3Server> {
    const folder = await mkdtemp(join(tmpdir(), 'understudy-s3-'));
    const config = join(folder, 's3.json');
    const credentials = [{ accessKey: login.accessKeyId, secretKey: login.secretAccessKey }];
    const identities = [{ name: 'backup', credentials, actions: ['Admin', 'Read', 'Write', 'List'] }];
    await writeFile(config, JSON.stringify({ identities }));
    const port = await freePort();
    const ports = ['master.port', 'volume.port', 'filer.port'].map(async (name) => [
      `-${name}=${await freePort()}`,
      `-${name}.grpc=${await freePort()}`,
    ]);
    const args = [
      ...['server', `-dir=${folder}`, '-ip=127.0.0.1', '-ip.bind=127.0.0.1', '-filer', '-s3'],
      ...(await Promise.all(ports)).flat(),
      ...[`-s3.port=${port}`, `-s3.port.grpc=${await freePort()}`, `-s3.config=${config}`],
      ...['-volume.max=8'],
    ];
    const child = spawn(existsSync(unpacked) ? unpacked : 'weed', args, { cwd: folder, stdio: 'ignore' });
    reapOnExit(child);
    const endpoint = `http://127.0.0.1:${port}/backups`;
    const server = new S3Server(endpoint, folder, child);
    const bucket = new S3mini({ ...login, endpoint, region: 'auto' });
    await until(
      'a bucket in SeaweedFS',
      async () => {
        if (child.exitCode !== null) throw new Error(`weed ended with ${child.exitCode}`);
        return (await bucket.createBucket().catch(() => false)) || bucket.bucketExists().catch(() => false);
      },
      { timeoutMs: 60_000 },
    );
    return server;
  }

  async stop(): Promise<void> {
    const { exitCode, signalCode } = this.#process;
    if (exitCode === null && signalCode === null) {
      const ended = new Promise((resolve) => this.#process.once('exit', resolve));
      this.#process.kill('SIGKILL');
      await ended;
    }
    await rm(this.#folder, { recursive: true, force: true });
  }
}
