import { isTripwire } from '../../../controller/adapters/redis/controller-list.ts';
import { CommandTrial } from '../../../controller/adapters/redis/probe/command-trial.ts';
import { emptyWrite } from '../../../controller/adapters/redis/probe/write-trial.ts';
import { closeAdmin } from '../../../controller/commands/demo/admin-connection.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';

/** A command that a server carried out and that changed something, or could have. */
export interface Effect {
  /** Ascending on each server; begins anew when the server does. */
  readonly id: number;
  /** Unix time, s. */
  readonly at: number;
  /** The address that it came from, without the port. */
  readonly from: string;
  /** The name of the connection. */
  readonly by: string;
  readonly command: string;
}

/** redis.conf: every command is kept, with its sender, whatever becomes of the connection that it came by. */
export const witnessed = { 'slowlog-log-slower-than': '0', 'slowlog-max-len': '1000000' } as const;

/** Commands that only read or identify the client. Every other command counts as an effect. */
const probeCommands = new Set(
  'info pubsub|numsub config|get acl|list client|setinfo client|id client|list client|info client|getname hello auth ping role select command'.split(
    ' ',
  ),
);

/** These only test whether the user may run them: Redis rejects their arguments. */
const trials = new Set(CommandTrial.questions.map((args) => args.join(' ')));
// The guard's trial. SLOWLOG hides its argument; every ACL SETUSER that changes something has more.
trials.add('acl SETUSER (redacted)');
// Whether the primary accepts writes. It changes nothing.
trials.add(emptyWrite.join(' '));

/** The commands a Redis received, with senders, from its SLOWLOG (https://redis.io/docs/latest/commands/slowlog-get/). */
export class RedisWitness {
  readonly #server: RedisServer;

  constructor(server: RedisServer) {
    this.#server = server;
  }

  /** The newest command's id: what has a higher one came later. */
  async mark(): Promise<number> {
    const [newest] = await this.#entries(1);
    return newest?.id ?? -1;
  }

  /** What came from that address after the mark and was more than a probe, oldest first. */
  async effects(since: Since): Promise<Effect[]> {
    return (await this.#since(since)).filter((one) => !isProbe(one)).reverse();
  }

  /** How often that address has probed the server since. Each probe asks once for the Sentinels that listen. */
  async probes(since: Since): Promise<number> {
    return (await this.#since(since)).filter(({ command }) => /^pubsub numsub /i.test(command)).length;
  }

  async #since({ after = -1, from }: Since): Promise<Effect[]> {
    const all = await this.#entries(-1);
    return all.filter((effect) => effect.id > after && effect.from === from);
  }

  async #entries(count: number): Promise<Effect[]> {
    const admin = await this.#server.admin();
    try {
      return ((await admin.call('SLOWLOG', 'GET', count)) as Entry[]).map(
        ([id, at, , args, address, by]) => ({
          id,
          at,
          from: address.slice(0, address.lastIndexOf(':')),
          by,
          command: args.join(' '),
        }),
      );
    } finally {
      closeAdmin(admin);
    }
  }
}

interface Since {
  /** A mark. Absent: all that there is. */
  readonly after?: number;
  readonly from: string;
}

/** id, unix time, microseconds, command and arguments, client address, client name. */
type Entry = [number, number, number, string[], string, string];

function isProbe({ command, from }: Effect): boolean {
  if (trials.has(command)) return true;
  const [name = '', sub = '', value = ''] = command.toLowerCase().split(' ');
  if (probeCommands.has(name) || probeCommands.has(`${name}|${sub}`)) return true;
  // The controller kills a connection that it has abandoned, so that no command arrives late over it.
  if (name === 'client' && sub === 'kill' && command.includes(` ADDR ${from}:`)) return true;
  // A name without an epoch claims nothing, nor does the tripwire's.
  return name === 'client' && sub === 'setname' && (!/:\d+$/.test(value) || isTripwire({ name: value }));
}
