import type { GroupNode } from '../../../ports/group-nodes.ts';
import { configFileOf, parseInfo } from './info.ts';

interface AnonymousAccess {
  readonly configFile: string | undefined;
  readonly ignoresRequirepass: boolean;
}

/**
 * Connects without a password, to learn if Redis ignores `requirepass`. The group's login may fail on such a server.
 */
export async function anonymousAccess(node: Pick<GroupNode, 'direct'>): Promise<AnonymousAccess> {
  const client = node.direct?.({ username: '', password: '' });
  const [info, setting] = await Promise.all([
    client?.callBuffer('INFO', 'server').catch(() => undefined),
    client?.callBuffer('CONFIG', 'GET', 'requirepass').catch(() => undefined),
  ]);
  client?.disconnect();
  return {
    configFile: configFileOf(parseInfo(String(info))),
    ignoresRequirepass: Array.isArray(setting) && setting[1]?.length > 0,
  };
}
