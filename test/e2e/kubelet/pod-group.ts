import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { KubeAccess } from '../../../controller/stores/kubernetes/kube-access.ts';
import type { Status } from '../../../crd/status.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { runCommand } from '../../support/controller/controller-process.ts';
import { until } from '../../support/redis/until.ts';
import { repository } from '../../support/repository.ts';
import type { ApiServer } from '../kubernetes/api-server.ts';
import { ctr } from './one-node.ts';

/** Every group has this password, and the same names. */
const password = 'a "quoted" \\ password';
const patience = { timeoutMs: 180_000, everyMs: 1_000 };

export const run = promisify(execFile);
export const kill = (container = '', signal = 'KILL') =>
  ctr('tasks', 'kill', `--signal=${signal}`, container);

export async function withClient<T>(host: string, use: (client: Redis) => Promise<T>): Promise<T> {
  const client = new Redis({
    host,
    password,
    connectTimeout: 500,
    commandTimeout: 2_000,
    retryStrategy: () => null,
  });
  return use(client.on('error', () => undefined)).finally(() => client.disconnect());
}

/** Writes keys, some with a short life, and reconnects after any error. The returned function stops it and counts. */
export function startWriter(host: string, prefix: string) {
  const acknowledged: string[] = [];
  let [isStopped, lastAt, stallMs] = [false, performance.now(), 0];
  const write = async (client: Redis): Promise<void> => {
    for (; !isStopped; await delay(10)) {
      const key = `${prefix}:${acknowledged.length}`;
      await Promise.all([
        client.set(key, ''),
        client.set(`${key}:brief`, '', 'PX', 1_000),
        client.incr('writes'),
      ]);
      acknowledged.push(key);
      stallMs = Math.max(stallMs, performance.now() - lastAt);
      lastAt = performance.now();
    }
  };
  const writing = (async () => {
    while (!isStopped) await withClient(host, write).catch(() => delay(20));
  })();
  return async () => {
    isStopped = true;
    await writing;
    stallMs = Math.round(Math.max(stallMs, performance.now() - lastAt));
    const found = await withClient(host, (client) => client.del(acknowledged));
    return { writes: acknowledged.length, lost: acknowledged.length - found, stallMs };
  };
}

/** The group `redis` of one namespace. */
export class PodGroup {
  readonly namespace: string;
  readonly #server: ApiServer;
  readonly #api: KubeAccess;

  private constructor(server: ApiServer, namespace: string) {
    this.#server = server;
    this.#api = KubeAccess.from(server.kubeconfig);
    this.namespace = namespace;
  }

  /** Creates the namespace and the password. */
  static async prepare(server: ApiServer, namespace: string): Promise<PodGroup> {
    const group = new PodGroup(server, namespace);
    await group.kubectl(`create namespace ${namespace}`);
    await group.kubectl(`label namespace ${namespace} pod-security.kubernetes.io/enforce=restricted`);
    await server.kubectl([
      '-n',
      namespace,
      'create',
      'secret',
      'generic',
      'redis-auth',
      `--from-literal=password=${password}`,
    ]);
    return group;
  }

  kubectl(line: string, input?: string): Promise<string> {
    return this.#server.kubectl(['-n', this.namespace, ...line.split(' ')], input);
  }

  /** Installs the chart, or changes its values. */
  async helm(values: string): Promise<void> {
    const words = `upgrade --install redis deploy/helm/understudy-redis --reuse-values -n ${this.namespace} --set ${values}`;
    const helm = join(repository, '.cache/conda/helm/bin/helm');
    await run(helm, [...words.split(' '), '--kubeconfig', this.#server.kubeconfig], { cwd: repository });
  }

  /** Resolves with the JSON of a command that has succeeded. */
  async understudy(...args: string[]) {
    const { code, out, err } = await runCommand([
      ...args,
      '--json',
      '-n',
      this.namespace,
      '--kubeconfig',
      this.#server.kubeconfig,
    ]);
    if (code !== 0) throw new Error(`understudy ${args.join(' ')}: ${out}${err}`);
    return JSON.parse(out.trim().split('\n').at(-1) ?? '');
  }

  async get(what: string) {
    return JSON.parse(await this.kubectl(`get ${what} -o json`));
  }

  async status(): Promise<Status> {
    const path = `/apis/understudy.dev/v1alpha1/namespaces/${this.namespace}/failovergroups/redis`;
    return (await this.#api.call<{ status: Status }>({ method: 'GET', path })).status;
  }

  until<T>(what: string, probe: (status: Status) => T | Promise<T>) {
    return until(`${what} in ${this.namespace}`, async () => probe(await this.status()), patience);
  }

  untilFinding(wanted: string) {
    return this.until(wanted, ({ findings }) => findings?.find(({ reason }) => reason === wanted));
  }

  async containerOf(pod: string): Promise<string | undefined> {
    const containers = (await this.get(`pod/${pod}`).catch(() => undefined))?.status.containerStatuses;
    return containers?.[0].containerID?.split('//')[1];
  }

  async ipOf(pod: string): Promise<string> {
    return (await this.get(`pod/${pod}`)).status.podIP;
  }

  evict(name: string): Promise<string> {
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
    return this.kubectl(
      `create --raw /api/v1/namespaces/${this.namespace}/pods/${name}/eviction -f -`,
      JSON.stringify(eviction),
    );
  }

  /** Every pod is ready, and the primary has its write fence again. Resolves with the Service's address. */
  async settled(pods = 2): Promise<string> {
    const host = await this.until('a protected group', async (seen) => {
      if (!isTrue(seen, 'Ready') || !isTrue(seen, 'FailoverReady') || seen.nodes?.length !== pods)
        return undefined;
      const [set, service] = (await this.get('statefulset/redis service/redis-primary --ignore-not-found'))
        .items;
      if (set.status.readyReplicas !== pods || service === undefined) return undefined;
      const info = await withClient(service.spec.clusterIP, (client) => client.info('replication')).catch(
        () => '',
      );
      return info.includes(`min_slaves_good_slaves:${pods - 1}`) && service.spec.clusterIP;
    });
    return host;
  }
}
