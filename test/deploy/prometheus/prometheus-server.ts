import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { until } from '../../support/redis/until.ts';

const program = join(import.meta.dirname, '../../../.cache/debian/usr/bin/prometheus');

export interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [number, string];
}

/** Debian's Prometheus, which reads one controller every second. */
export class PrometheusServer {
  readonly #folder: string;
  readonly #url: string;
  readonly #process: ChildProcess;

  private constructor(folder: string, url: string, process: ChildProcess) {
    this.#folder = folder;
    this.#url = url;
    this.#process = process;
  }

  /** `target`: host:port of the controller. `rules`: files of alerts. */
  static async start(target: string, rules: readonly string[] = []): Promise<PrometheusServer> {
    const folder = mkdtempSync(join(tmpdir(), 'understudy-prometheus-'));
    const job = { job_name: 'understudy', static_configs: [{ targets: [target] }] };
    const config = {
      global: { scrape_interval: '1s', evaluation_interval: '1s' },
      rule_files: rules,
      scrape_configs: [job],
    };
    // JSON is YAML.
    writeFileSync(join(folder, 'prometheus.yml'), JSON.stringify(config));
    const place = `127.0.0.1:${await freePort()}`;
    const args = [
      '--config.file',
      join(folder, 'prometheus.yml'),
      '--storage.tsdb.path',
      join(folder, 'data'),
    ];
    const child = spawn(program, [...args, '--web.listen-address', place], { stdio: 'ignore' });
    reapOnExit(child);
    const server = new PrometheusServer(folder, `http://${place}`, child);
    await until('Prometheus to be ready', async () => (await server.#get('/-/ready'))?.ok, {
      timeoutMs: 30_000,
    });
    return server;
  }

  async query(expression: string): Promise<readonly Sample[]> {
    const response = await this.#get(`/api/v1/query?query=${encodeURIComponent(expression)}`);
    const answer = (await response?.json()) as { status: string; error?: string; data: { result: Sample[] } };
    if (answer.status !== 'success') throw new Error(`${expression}: ${answer.error}`);
    return answer.data.result;
  }

  async stop(): Promise<void> {
    const ended = once(this.#process, 'exit');
    this.#process.kill('SIGTERM');
    await ended;
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #get(path: string): Promise<Response | undefined> {
    return fetch(this.#url + path).catch(() => undefined);
  }
}
