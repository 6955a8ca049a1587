import { type Outcome, refused } from '../../../../reconcilers/action.ts';
import type { Reply } from '../../../ports/redis-node.ts';
import type { Secret } from '../../../ports/secret.ts';
import { type Answer, type Command, errorOf, isDenial, list, textOf } from '../answers.ts';
import { failureOf } from '../epoch-claim.ts';
import { RedisReason } from '../refusals.ts';
import { linkQuestion, restartHandshake } from '../replication-link.ts';
import type { GuardProbe } from './guard-probe.ts';
import {
  countCommands,
  GuardState,
  listUsers,
  type SaveKind,
  stampOfInfo,
  unsafeCount,
} from './guard-state.ts';
import { guardUser } from './guard-users.ts';

/**
 * Pipelines commands under our epoch on one connection, and so to one server process. Error replies are returned too.
 */
export interface Pipeline {
  (commands: readonly Command[]): Promise<Reply<readonly Answer[]>>;
  readonly connection: object;
}

const saveCommands: Readonly<Record<SaveKind, Command>> = {
  configRewrites: ['config', 'REWRITE'],
  aclSaves: ['acl', 'SAVE'],
};

/** Whether Redis refused ACL SAVE because its users are in the config file. */
const isWithoutAclFile = (answer: Answer): boolean =>
  /not configured to use an ACL file/.test(errorOf(answer));

/** The first failure, leaving out the error replies that are `isHarmless`. */
function outcomeOf(reply: Reply<readonly Answer[]>, isHarmless?: (answer: Answer) => boolean): Outcome {
  if (reply.kind !== 'done') return reply;
  const answers = reply.value.filter((answer) => !isHarmless?.(answer));
  return failureOf({ kind: 'answered', answers }) ?? { kind: 'done' };
}

type Step = (state: GuardState, run: Pipeline, hasAclFile: boolean, link?: Answer) => Promise<Outcome>;

/**
 * Controls which replicas may sync from a server: `admit` enables their ACL users, in memory only. Every CONFIG REWRITE
 * and ACL SAVE goes through here, so that a primary that restarts with less data rejects its replicas instead of wiping
 * them. After each save, a "stamp" in Redis records how many saves Redis has counted (guard-state.ts). A probe that
 * finds another count knows that somebody else may have saved enabled users, and the controller then saves again.
 */
export class ResyncGuard {
  readonly #probe: GuardProbe;
  readonly #open: () => Promise<Reply<Pipeline>>;

  constructor(probe: GuardProbe, open: () => Promise<Reply<Pipeline>>) {
    this.#probe = probe;
    this.#open = open;
  }

  async admit(replicas: readonly string[], runId: string): Promise<Outcome> {
    const step: Step = async (state, run) => {
      if (state.current.runId !== runId)
        return refused(
          RedisReason.NotConnected,
          'Nothing was changed: Redis has restarted since it was checked.',
        );
      const reply = await run(state.admit(replicas));
      if (reply.kind === 'done' && reply.value.some(isDenial)) this.#probe.noteDenial();
      return outcomeOf(reply);
    };
    const opened = await this.#open();
    if (opened.kind !== 'done') return opened;
    // Reuse the state from the last probe to save a round trip, since a failover waits for this.
    const cachedState = this.#probe.recentState(opened.value.connection);
    return cachedState === undefined ? this.#usingState(step) : step(cachedState, opened.value, false);
  }

  /** Turns the guard on or off by setting `masteruser`. Saves the ACL file if needed, but not the config file. */
  async set(on: boolean): Promise<Outcome> {
    let isAclFileDue = false;
    const outcome = await this.#usingState(async (state, run, hasAclFile, link) => {
      // With the guard on, the ACL file must admit no replica. With it off, the file must keep the admitted ones.
      const isAclFileOutdated = on ? state.isAclFileDue : state.admitted.length > 0;
      const { configRewrites } = state.current;
      // Stamp the config file as saved before it is: the caller runs CONFIG REWRITE later, and retries until it works.
      const stamp = on ? [state.stamp(hasAclFile ? { configRewrites } : state.current)] : [];
      // Restart a pending handshake: its old login would bypass the guard, and a new password stalls it until
      // repl-timeout.
      const restart = on && (!state.isOn || state.hasWrongLogin) ? restartHandshake(link) : [];
      const reply = await run([...this.#loginCommands(on, state.masterauthFor(on)), ...restart, ...stamp]);
      // An ACL file may be maintained by hand, so it is overwritten only where it must be.
      isAclFileDue = isAclFileOutdated && hasAclFile;
      if (reply.kind === 'done' && reply.value.some(isDenial)) this.#probe.noteDenial();
      return outcomeOf(reply);
    });
    return outcome.kind === 'done' && isAclFileDue ? this.save('aclSaves') : outcome;
  }

  /** Corrects masterauth and masteruser, and leaves the guard on or off. */
  correctLogin(password: Secret): Promise<Outcome> {
    return this.#usingState(async (state, run) => {
      const masterauth = state.masterauthFor(state.isOn, password.reveal());
      const outcome = outcomeOf(await run(this.#loginCommands(state.isOn, masterauth)));
      return outcome.kind === 'done' ? outcome : { ...outcome, message: `masterauth: ${outcome.message}` };
    });
  }

  /**
   * Runs CONFIG REWRITE or ACL SAVE. If the guard is on, its users are disabled meanwhile; established links stay up.
   */
  save(kind: SaveKind): Promise<Outcome> {
    return this.#usingState(async (state, run) => {
      const suspended = state.isOn ? state.admitted : [];
      const switchUsers = (to: 'on' | 'off'): Command[] =>
        suspended.map((node) => ['acl', 'SETUSER', guardUser(node), to]);
      const reply = await run([
        ...switchUsers('off'),
        saveCommands[kind],
        ...switchUsers('on'),
        countCommands,
      ]);
      if (reply.kind !== 'done') return reply;
      const outcome = outcomeOf(reply, isWithoutAclFile);
      // With the guard off, enabled users went into the file. `unsafeCount` forces a new save once the guard is on.
      const isSafe = suspended.length === state.admitted.length;
      const count = isSafe ? stampOfInfo(textOf(reply.value.at(-1)))[kind] : unsafeCount;
      // A read-only ACL file is reported, not retried: a failing action would slow down every pass.
      const hasAclSaveFailed = outcome.kind !== 'done' && (state.isAclFileDue || state.safe.hasAclSaveFailed);
      const saved = kind === 'aclSaves' ? { aclSaves: count, hasAclSaveFailed } : { configRewrites: count };
      // Store the new stamp. If that fails, the next probe takes this save for somebody else's, and asks for another.
      if (state.isSetUp) await run([state.stamp(saved)]);
      return outcome;
    });
  }

  #loginCommands(isGuarded: boolean, masterauth: string): Command[] {
    const { node, username = '' } = this.#probe.options;
    return [
      ['config', 'SET', 'masteruser', isGuarded ? guardUser(node) : username],
      ['config', 'SET', 'masterauth', masterauth],
    ];
  }

  async #usingState(step: Step): Promise<Outcome> {
    const opened = await this.#open();
    if (opened.kind !== 'done') return opened;
    const run = opened.value;
    const reply = await run([
      ['info', 'server'],
      countCommands,
      listUsers,
      linkQuestion,
      ['config', 'GET', 'masteruser'],
      ['config', 'GET', 'masterauth'],
      ['config', 'GET', 'aclfile'],
    ]);
    if (reply.kind !== 'done') return reply;
    // Without the permission to list users there is no guard, and files are saved as they are.
    const readOutcome = outcomeOf(reply, isDenial);
    if (readOutcome.kind !== 'done') return readOutcome;
    const [info, counts, users, link, ...settings] = reply.value;
    const [masteruser, masterauth, aclFile] = settings.map((answer) => list(answer)[1]);
    const state = new GuardState(this.#probe.options, { info, counts, users, masteruser, masterauth });
    return step(state, run, Boolean(aclFile), link);
  }
}
