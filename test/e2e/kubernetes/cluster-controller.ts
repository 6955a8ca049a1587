import { join } from 'node:path';
import type { LogLine } from '../../support/controller/controller-log.ts';
import { ControllerProcess, compileCache, mainFile } from '../../support/controller/controller-process.ts';

const withFolderHosts = join(import.meta.dirname, 'folder-hosts-controller.ts');
const sourceAddress = join(import.meta.dirname, 'source-address.ts');

export interface ControllerOptions {
  readonly kubeconfig: string;
  readonly leaseNamespace: string;
  /** Only this one's groups; absent: the whole cluster. */
  readonly namespace?: string;
  readonly selector?: string;
  readonly identity: string;
  /** The loopback address that its connections come from, so that what they did is known to be its doing. */
  readonly address?: string;
  readonly probeMs?: number;
  /** The argv that it is started behind: `nsenter --net=…` puts it somewhere else in the network. */
  readonly behind?: readonly string[];
  /** Nodes may have folders of this machine as their hosts, which a real one refuses. */
  readonly folderHosts?: boolean;
}

/** The real controller in a cluster, as a pod runs it: `understudy run --kubernetes`. */
export class ClusterController extends ControllerProcess {
  readonly identity: string;
  readonly address: string;

  constructor(options: ControllerOptions) {
    const args = [
      ...['run', '--kubernetes', '--kubeconfig', options.kubeconfig, '--identity', options.identity],
      ...['--lease-namespace', options.leaseNamespace, '--http', '127.0.0.1:0'],
      ...(options.namespace === undefined ? [] : ['--namespace', options.namespace]),
      ...(options.selector === undefined ? [] : ['--selector', options.selector]),
      ...(options.probeMs === undefined ? [] : ['--probe-ms', String(options.probeMs)]),
    ];
    const marked = options.address === undefined ? [] : ['--import', sourceAddress];
    const program = options.folderHosts === true ? withFolderHosts : mainFile;
    super(args, {
      command: [...(options.behind ?? []), process.execPath, ...marked, program],
      env: { ...compileCache, ...(options.address && { UNDERSTUDY_TEST_ADDRESS: options.address }) },
    });
    this.identity = options.identity;
    this.address = options.address ?? '127.0.0.1';
  }

  async leads(mark = 0): Promise<LogLine> {
    return this.line('leading', ({ msg }) => msg === 'leading', { mark });
  }

  async follows(mark = 0): Promise<LogLine> {
    return this.line('following', ({ msg }) => msg === 'following', { mark });
  }

  /** Its port of healthz, readyz and metrics. */
  async httpPort(): Promise<number> {
    const { detail = '' } = await this.line('started', ({ msg }) => msg === 'started');
    return Number(/http port (\d+)/.exec(detail)?.[1]);
  }

  /** A metric of its own, with its labels as they stand there; undefined when it is not there. */
  async metric(name: string): Promise<number | undefined> {
    const response = await fetch(`http://127.0.0.1:${await this.httpPort()}/metrics`);
    const line = (await response.text()).split('\n').find((one) => one.startsWith(`${name} `));
    return line === undefined ? undefined : Number(line.slice(name.length + 1));
  }

  override logTail(lines?: number): string {
    return super.logTail(lines).replace(/^/gm, `  ${this.identity}: `);
  }
}
