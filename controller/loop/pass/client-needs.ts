import type { ClientView } from '../../../reconcilers/facts/clients/client-view.ts';
import { needsCategories, userGaps } from '../../../reconcilers/facts/clients/locked-out.ts';
import type { Observation, ServerView } from '../../../reconcilers/facts/observation.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { UserAccessPort } from '../../ports/redis-node.ts';

interface Server {
  readonly name: string;
  readonly view: ServerView;
  readonly access: UserAccessPort;
}

const addToViews = (servers: readonly Server[], read: (server: Server) => Promise<ClientView | undefined>) =>
  Promise.all(servers.map(async (one) => ({ ...one, view: { ...one.view, ...(await read(one)) } })));

/**
 * Adds the ACL data for the check that a switchover locks out no client: each server's users and, if another node would
 * lock some out, which of them are connected to the primary. Returns `seen` itself unless two servers list their users.
 */
export async function readClientNeeds(nodes: readonly GroupNode[], seen: Observation): Promise<Observation> {
  let servers = seen.nodes.flatMap(({ name, redis: view }): Server[] => {
    const access = nodes.find((node) => node.name === name)?.access;
    return view.state === 'answers' && view.users !== undefined && access ? [{ name, view, access }] : [];
  });
  if (servers.length < 2) return seen;
  servers = await addToViews(servers, ({ access }) => access.users().then((users) => users && { users }));
  const primaries = servers.filter(({ view }) => view.role === 'primary');
  if (primaries.some((from) => servers.some((to) => to !== from && needsCategories(from.view, to.view))))
    servers = await addToViews(servers, ({ access }) =>
      access.categories().then((categories) => categories && { categories }),
    );
  const views = servers.map(({ view }) => view);
  servers = await addToViews(servers, async ({ view, access }) => {
    const others = view.role === 'primary' ? views.filter((other) => other !== view) : [];
    const gaps = others.flatMap((to) => userGaps(view, to));
    const users = [...new Set(gaps.map(({ user }) => user))];
    return users.length === 0 ? undefined : { connectedUsers: await access.connectedAmong(users) };
  });
  const viewOf = (name: string) => servers.find((one) => one.name === name)?.view;
  return { ...seen, nodes: seen.nodes.map((node) => ({ ...node, redis: viewOf(node.name) ?? node.redis })) };
}
