import { serviceOf } from '../../../reconcilers/adopt/programs.ts';
import { remoteText } from '../../adapters/hosts/ssh/remote-text.ts';
import { isGuardUser } from '../../adapters/redis/guard/guard-users.ts';
import type { DirectClient } from '../../ports/direct-client.ts';
import { splitAt } from '../../ports/files/split-at.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';

/** A program that is connected to the Redis of a node, or was refused there. */
export interface RedisClient {
  readonly node: string;
  readonly id: string;
  readonly address: string;
  /** Its systemd service, or the client name that it has set. Absent if unknown. */
  readonly program?: string;
  /** Seconds since it connected or was refused. */
  readonly age: number;
  readonly user: string;
}

type Fields = Readonly<Record<string, string>>;

/** CLIENT LIST and ACL LOG describe a client alike: `id=7 addr=10.0.0.1:4242 name= age=12 … user=default`. */
const fieldsOf = (line: string): Fields =>
  Object.fromEntries(line.split(' ').map((word) => splitAt(word, '=')));

/** Excludes the connections of replication, of controllers and of this command. */
const isProgram = ({ flags = '', name = '', user }: Fields): boolean =>
  !/[SM]/.test(flags) && !name.startsWith('understudy') && !isGuardUser(user);

/** Lists the programs in every node's CLIENT LIST, with their systemd service where a node's host knows it. */
export async function connectedClients(nodes: readonly GroupNode[]): Promise<readonly RedisClient[]> {
  const programs = await programsByAddress(nodes);
  const found = await clientsOf(nodes, async (client) => {
    const { id: ownId } = fieldsOf(String(await client.callBuffer('CLIENT', 'INFO')));
    const lines = String(await client.callBuffer('CLIENT', 'LIST'))
      .trim()
      .split('\n');
    return lines.map(fieldsOf).filter(({ id }) => id !== ownId);
  });
  return found.map((client) => {
    const program = programs.get(client.address);
    return program === undefined ? client : { ...client, program };
  });
}

/** Lists the programs whose password a node has refused recently, from ACL LOG. */
export const refusedClients = (nodes: readonly GroupNode[]): Promise<readonly RedisClient[]> =>
  clientsOf(nodes, async (client) => {
    const entries = (await client.callBuffer('ACL', 'LOG')) as readonly (readonly unknown[])[];
    return entries.flatMap((entry): Fields[] => {
      const values = new Map(entry.map((name, at) => [String(name), String(entry[at + 1])]));
      const fields = fieldsOf(values.get('client-info') ?? '');
      if (values.get('reason') !== 'auth') return [];
      return [{ ...fields, user: values.get('username') ?? '', age: String(values.get('age-seconds')) }];
    });
  });

/** Queries the Redis of every node. Skips one that is unreachable or denies the command. */
async function clientsOf(
  nodes: readonly GroupNode[],
  ask: (client: DirectClient) => Promise<readonly Fields[]>,
): Promise<readonly RedisClient[]> {
  const answers = await Promise.all(
    nodes.map(async ({ name, direct }) => {
      const client = direct?.();
      try {
        const seen = client === undefined ? [] : await ask(client);
        return seen.filter(isProgram).map((one) => describe(name, one));
      } catch {
        return [];
      } finally {
        client?.disconnect();
      }
    }),
  );
  return answers.flat();
}

const describe = (node: string, fields: Fields): RedisClient => ({
  node,
  id: fields.id ?? '',
  address: fields.addr ?? '?',
  age: Number(fields.age),
  user: fields.user ?? 'default',
  ...(fields.name ? { program: remoteText(fields.name) } : {}),
});

async function programsByAddress(nodes: readonly GroupNode[]): Promise<ReadonlyMap<string, string>> {
  const ports = [...new Set(nodes.map(({ endpoint }) => endpoint.port))];
  const replies = await Promise.all(nodes.map(({ host }) => host?.clients?.(ports)));
  const programs = replies.flatMap((reply) => (reply?.kind === 'done' ? reply.value : []));
  return new Map(
    programs.flatMap((program) => {
      const service = serviceOf(program);
      return service === undefined ? [] : [[program.own, service]];
    }),
  );
}
