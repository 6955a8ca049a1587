import type { Declaration, StartupConfig } from '../../reconcilers/plan/settings/config-rewrite.ts';
import type { GroupNode } from '../ports/group-nodes.ts';
import type { Reply } from '../ports/redis-node.ts';

/** Each host's last report. It stands in while the host is unreachable. */
const lastDeclared = new WeakMap<GroupNode, readonly Declaration[]>();

interface Inspected extends StartupConfig {
  /** The host answered, and did not rule out included files. */
  readonly mayInclude: boolean;
}

/** Asks Redis and its host what `rewriteHazard` needs. undefined: this kind of node has no config files. */
export async function startupConfig(node: GroupNode): Promise<Reply<Inspected> | undefined> {
  const reply = await node.loadedConfig?.();
  if (reply?.kind !== 'done') return reply;
  const loaded = reply.value;
  const start = loaded.file === undefined ? undefined : await node.host?.roleAtStart?.(loaded.file);
  if (start?.declared !== undefined) lastDeclared.set(node, start.declared);
  const mayInclude = start !== undefined && (start.declared?.some(({ kind }) => kind === 'include') ?? true);
  return { kind: 'done', value: { loaded, declared: lastDeclared.get(node), mayInclude } };
}
