import type { AclUsers, Categories } from '../../../../reconcilers/facts/clients/client-view.ts';
import type { UserAccessPort } from '../../../ports/redis-node.ts';
import { Deadline } from '../../time/deadline.ts';
import { type Answer, type Command, list } from '../answers.ts';
import { type ClientAccess, type ClientLine, fewClients, fieldOf, hasFlag, idOf } from '../client-list.ts';
import { UserList } from '../probe/user-list.ts';

const listTimeoutMs = 2_000;
/** If a long CLIENT LIST shows users that block a switchover, it is reused this long per client, to cap the traffic. */
const cacheMsPerClient = 3;
/** How long to wait before repeating a CLIENT LIST that timed out, or an ACL CAT that was denied. */
const retryMs = 30_000;

interface Server extends Pick<ClientAccess, 'list'> {
  readonly username: string | undefined;
  /** The probe's list, which parses a reply only if a user has changed. */
  readonly userList: UserList;
  readonly query: (commands: readonly Command[]) => Promise<readonly Answer[] | undefined>;
}

/** Reads one server's ACL users, its command categories and who is connected, for the check before a switchover. */
export class UserAccess implements UserAccessPort {
  readonly #server: Server;
  #cache: { readonly connected: readonly string[]; readonly rest: Deadline } | undefined;
  /** The backoff after a denied ACL CAT, because each denial adds an entry to the server's ACL LOG. */
  #categoriesDenied: Deadline | undefined;

  constructor(server: Server) {
    this.#server = server;
  }

  async users(): Promise<AclUsers | undefined> {
    const { query, userList } = this.#server;
    const [answer] = (await query([UserList.question])) ?? [];
    if (list(answer).length === 0) return undefined;
    userList.take(answer);
    return userList.known;
  }

  async categories(): Promise<Categories | undefined> {
    if ((this.#categoriesDenied?.left ?? 0) > 0) return undefined;
    const [answer] = (await this.#server.query([['acl', 'CAT']])) ?? [];
    if (answer !== undefined && 'error' in answer) this.#categoriesDenied = new Deadline(retryMs);
    const names = list(answer);
    if (names.length === 0) return undefined;
    const answers = await this.#server.query(names.map((name) => ['acl', 'CAT', name]));
    const commandsAt = (at: number) => list(answers?.[at]).map((command) => command.toLowerCase());
    return answers && Object.fromEntries(names.map((name, at) => [name, commandsAt(at)]));
  }

  async connectedAmong(users: readonly string[]): Promise<readonly string[]> {
    const cache = this.#cache;
    // Use the cached list only if it shows connected users, which blocks the switchover. Allowing one needs a new list.
    const cachedUsers = cache !== undefined && cache.rest.left > 0 ? cache.connected : [];
    if (cachedUsers.length > 0 && new Set(cachedUsers).isSubsetOf(new Set(users))) return cachedUsers;
    const commands: Command[] = [
      ['client', 'INFO'],
      ['client', 'LIST'],
    ];
    const [own = [], lines = []] = await this.#server.list(commands, listTimeoutMs);
    const [ownId] = own.map(idOf);
    const clients = lines.filter((line) => idOf(line) !== ownId && !this.#isOurs(line));
    const connectedUsers = new Set(clients.map((line) => fieldOf(line, 'user')));
    const connected = lines.length === 0 ? users : users.filter((user) => connectedUsers.has(user));
    const cacheMs = lines.length > fewClients ? lines.length * cacheMsPerClient : 0;
    this.#cache = { connected, rest: new Deadline(lines.length === 0 ? retryMs : cacheMs) };
    return connected;
  }

  /** True for replication links, controllers, CLI commands, and the node scripts, which send only ROLE or INFO. */
  #isOurs(line: ClientLine): boolean {
    if (hasFlag(line, /[MS]/) || fieldOf(line, 'name').startsWith('understudy')) return true;
    const isOwnUser = fieldOf(line, 'user') === (this.#server.username ?? 'default');
    return isOwnUser && /^(role|info)$/.test(fieldOf(line, 'cmd'));
  }
}
