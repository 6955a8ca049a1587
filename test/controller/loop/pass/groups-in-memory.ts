import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { StoredGroup, StorePort } from '../../../../controller/ports/store.ts';
import type { Status } from '../../../../crd/status.ts';
import type { Outcome } from '../../../../reconcilers/action.ts';
import { simSpec } from '../../../support/world/sim-group.ts';

export const done: Outcome = { kind: 'done' };

/** Groups in memory, that come and go as a test says. */
export class GroupsStore implements StorePort {
  readonly groups = new Map<string, StoredGroup>();
  readonly letGoOf: string[] = [];
  touch: (key: string) => void = () => undefined;

  /** A group of nodes that are hosts of their own. */
  put(
    key: string,
    {
      status = {},
      retiring = false,
      nodes = ['a', 'b'],
    }: { status?: Status; retiring?: boolean; nodes?: readonly string[] } = {},
  ): void {
    const [namespace = '', name = ''] = key.split('/');
    const [apiVersion, kind] = ['understudy.dev/v1alpha1', 'FailoverGroup'] as const;
    const metadata = { name, namespace, generation: 1 };
    const group = { apiVersion, kind, metadata, spec: simSpec(nodes, 10) };
    this.groups.set(key, { key, group, status, version: '', ...(retiring ? { retiring } : {}) });
    this.touch(key);
  }

  take(key: string): void {
    this.groups.delete(key);
    this.touch(key);
  }

  async start(onChange: (key: string) => void): Promise<void> {
    this.touch = onChange;
  }

  keys(): readonly string[] {
    return [...this.groups.keys()];
  }

  get(key: string): StoredGroup | undefined {
    return this.groups.get(key);
  }

  rejected(): undefined {
    return undefined;
  }

  async claim(): Promise<Outcome> {
    return done;
  }

  async letGo(key: string): Promise<Outcome> {
    this.letGoOf.push(key);
    return done;
  }

  async writeStatus(): Promise<Outcome> {
    return done;
  }

  async stop(): Promise<void> {}
}

/** An unreachable node. Every probe of its host is counted. */
export function awayNode(name: string, probes: string[]): GroupNode {
  const away = async () => {
    probes.push(name);
    return { state: 'silent', detail: 'away', port: 'unknown' };
  };
  const ignored = () => undefined;
  const port = { observe: away, onLost: ignored, onChange: ignored, close: ignored };
  const node = { name, endpoint: { host: name, port: 6379 }, redis: port, host: port };
  return node as unknown as GroupNode;
}
