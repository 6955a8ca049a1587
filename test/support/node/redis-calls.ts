import type { Answers, Command } from '../../../controller/adapters/redis/answers.ts';
import { failureOf } from '../../../controller/adapters/redis/epoch-claim.ts';
import { pauseCommands } from '../../../controller/adapters/redis/role-change.ts';
import type { Endpoint, Reply } from '../../../controller/ports/redis-node.ts';
import type { Outcome } from '../../../reconcilers/action.ts';
import { restarted, saveBusy, saveFailed } from './redis-commands.ts';
import { snapshotFile } from './server.ts';

const reasons = { NotConnected: restarted, SaveBusy: saveBusy, SnapshotFailed: saveFailed };

/** Gives a refusal the reason that the real adapter has for it. */
function withReason(outcome: Outcome): Outcome {
  if (outcome.kind !== 'refused') return outcome;
  const known = Object.entries(reasons).find(([, { error }]) => outcome.message.includes(error));
  return known === undefined ? outcome : { ...outcome, reason: known[0] };
}

/** The answer to a promotion has the new history, which the real adapter asks for in the same round trip. */
export function outcomeOf(reply: Answers): Outcome {
  const answer = reply.kind === 'answered' ? reply.answers.at(-1) : undefined;
  const value = answer !== undefined && 'value' in answer ? answer.value : undefined;
  return failureOf(reply) ?? { kind: 'done', ...(typeof value === 'object' && value) };
}

/** The commands behind the calls of the Redis port. A subclass carries them to the server. */
export abstract class RedisCalls {
  /** Sends the commands in order, up to the first failure. Tests know the call by `name`. */
  protected abstract send(name: string, ...commands: Command[]): Promise<Outcome>;

  resumeWrites(): Promise<Outcome> {
    return this.send('resume', ['client', 'UNPAUSE']);
  }

  follow(primary: Endpoint): Promise<Outcome> {
    return this.send('follow', ['replicaof', primary.host, primary.port]);
  }

  promote(pauseMs?: number): Promise<Outcome> {
    return this.send('promote', ...pauseCommands(pauseMs), ['replicaof', 'NO', 'ONE']);
  }

  resyncFrom(primary: Endpoint): Promise<Outcome> {
    return this.send('resync', ['replicaof', primary.host, primary.port, 'anew']);
  }

  dropClients(): Promise<Outcome> {
    return this.send('dropClients', ['client', 'KILL', 'TYPE', 'normal']);
  }

  persistConfig(): Promise<Outcome> {
    return this.send('persist', ['config', 'REWRITE']);
  }

  setConfig(settings: Readonly<Record<string, string>>): Promise<Outcome> {
    const commands = Object.entries(settings).map((setting): Command => ['config', 'SET', ...setting]);
    return this.send('config', ...commands);
  }

  async admitReplicas(replicas: readonly string[], runId: string): Promise<Outcome> {
    return withReason(await this.send('admit', ['admit', runId, ...replicas]));
  }

  setGuard(on: boolean): Promise<Outcome> {
    return this.send('guard', ['guard', on ? 'on' : 'off']);
  }

  setReplicationLogin(): Promise<Outcome> {
    return this.send('login', ['config', 'SET', 'masterauth', '']);
  }

  acceptPassword(): Promise<Outcome> {
    return this.send('password', ['acl', 'SETUSER']);
  }

  /** Modelled as a setting: both survive a restart only after CONFIG REWRITE. */
  setPasswordHash(hash: string, isAccepted: boolean): Promise<Outcome> {
    return this.send('password', ['config', 'SET', hash, String(isAccepted)]);
  }

  retirePassword(): Promise<Outcome> {
    return this.send('password', ['acl', 'SETUSER']);
  }

  endScript(): Promise<Outcome> {
    return this.send('endScript', ['script', 'KILL']);
  }

  async startSave(): Promise<Outcome> {
    return withReason(await this.send('startSave', ['bgsave']));
  }

  async savedFile(): Promise<Reply<string>> {
    const outcome = withReason(await this.send('savedFile', ['info', 'persistence']));
    return outcome.kind === 'done' ? { kind: 'done', value: snapshotFile } : outcome;
  }
}
