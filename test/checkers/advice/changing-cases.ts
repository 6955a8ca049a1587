/** Situations whose advice changes something. They are played in this order on each lived-in installation. */
import { readFileSync } from 'node:fs';
import type { Reason } from '../../../reconcilers/reasons.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import type { RedisStage } from '../../support/redis/redis-stage.ts';
import type { Ability } from './installations.ts';
import { allowSaves, failSaves, patience, recorded, set, stop } from './redis-faults.ts';

type Step = (stage: RedisStage) => unknown;

export interface ChangingCase {
  readonly reason: Reason;
  readonly when: string;
  /** The commands that it runs, as `nameOf` has them. */
  readonly follows: readonly string[];
  readonly needs?: readonly Ability[];
  /** The command is printed only where the controller cannot reach the hosts. */
  readonly isForServersAlone?: true;
  /** a is the primary before and after. */
  readonly plant: Step;
  /** What the message asks for before its command. */
  readonly first?: Step;
  /** Ends the rest of the situation. */
  readonly afterwards?: Step;
}

const untilNoRewrite = (stage: RedisStage) =>
  stage.until('the rewrite', async () => (await stage.b.info('aof_rewrite_in_progress')) === '0', patience);

async function runScript(server: RedisServer): Promise<void> {
  const client = await server.admin();
  client.eval('while true do end', 0).catch(() => undefined);
}

/** A new controller reads its permissions at once. */
const deny =
  (rule: string): Step =>
  async (stage) => {
    await stage.killController('SIGTERM');
    await stage.b.call('ACL', 'SETUSER', 'default', rule);
    stage.startController();
  };

/** A frozen server cannot be asked for its process. */
const frozen = new WeakMap<RedisStage, number>();

export const changingCases: readonly ChangingCase[] = [
  {
    reason: 'CandidatePriorityZero',
    when: 'it was set by hand',
    follows: ['candidate-wording.ts: redis-cli CONFIG SET replica-priority'],
    plant: ({ b }) => set(b, 'replica-priority', 0),
    needs: ['saves'],
  },
  {
    reason: 'CommandDenied',
    when: "the controller's user may not promote",
    follows: ['failover-readiness.ts: redis-cli ACL SETUSER'],
    needs: ['saves'],
    plant: deny('-replicaof'),
  },
  {
    reason: 'ResyncGuardUnavailable',
    when: "the controller's user may not read users",
    follows: ['guard-findings.ts: redis-cli ACL SETUSER'],
    plant: deny('-acl|list'),
  },
  {
    reason: 'WritesPaused',
    when: 'a pause was left behind',
    follows: ['redis-limits.ts: redis-cli CLIENT UNPAUSE'],
    plant: ({ a }) => a.call('CLIENT', 'PAUSE', 600_000, 'WRITE'),
  },
  {
    reason: 'WritesPaused',
    when: 'a FAILOVER waits for a frozen standby',
    follows: ['redis-limits.ts: redis-cli FAILOVER ABORT'],
    plant: async (stage) => {
      const pid = Number(await stage.b.info('process_id'));
      frozen.set(stage, pid);
      process.kill(pid, 'SIGSTOP');
      await stage.a.withClient((client) => client.pipeline().set('unconfirmed', 1).call('FAILOVER').exec());
    },
    afterwards: (stage) => process.kill(frozen.get(stage) ?? Number.NaN, 'SIGCONT'),
  },
  {
    reason: 'AofRewriteFailing',
    when: 'the rewrite was killed',
    follows: ['failed-save.ts: redis-cli BGREWRITEAOF'],
    needs: ['aof'],
    plant: async (stage) => {
      const { b } = stage;
      await untilNoRewrite(stage);
      await set(b, 'rdb-key-save-delay', 500_000);
      await b.call('BGREWRITEAOF');
      const pid = await b.info('process_id');
      const child = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
      process.kill(Number(child || Number.NaN), 'SIGKILL');
    },
    first: ({ b }) => set(b, 'rdb-key-save-delay', 0),
  },
  {
    reason: 'AofMayBeDamaged',
    when: 'an earlier controller saw a write fail',
    follows: ['persistence.ts: redis-cli BGREWRITEAOF'],
    needs: ['aof'],
    plant: async (stage) => {
      await untilNoRewrite(stage);
      const [runId, rewrites] = [await stage.b.info('run_id'), Number(await stage.b.info('aof_rewrites'))];
      const damagedAofs = [{ node: 'b', runId, rewrites }];
      await recorded((status) => Object.assign(status, { internal: { ...status.internal, damagedAofs } }))(
        stage,
      );
    },
  },
  {
    reason: 'CandidateDiskFailing',
    when: 'a save failed',
    follows: ['failed-save.ts: redis-cli BGSAVE'],
    needs: ['saves'],
    plant: ({ b }) => failSaves(b),
    first: ({ b }) => allowSaves(b),
  },
  {
    reason: 'PrimaryDiskFailing',
    when: 'a save failed',
    follows: ['failed-save.ts: redis-cli BGSAVE'],
    needs: ['saves'],
    plant: ({ a }) => failSaves(a),
    first: ({ a }) => allowSaves(a),
  },
  {
    reason: 'CandidateDataIncomplete',
    when: 'the standby lacks a key, and the controller may not resync it',
    follows: ['MULTI', 'REPLICAOF', 'EXEC'].map((command) => `data-wording.ts: redis-cli ${command}`),
    needs: ['saves'],
    plant: ({ b }) =>
      b.withClient((client) =>
        client
          .pipeline()
          .config('SET', 'replica-read-only', 'no')
          // Short enough for one read, so that no client's write gets in between.
          .eval("for at = 1, 2000 do redis.call('DEL', 'order:' .. at) end", 0)
          .config('SET', 'replica-read-only', 'yes')
          .exec(),
      ),
  },
  {
    reason: 'CandidateUnreachable',
    when: 'the standby was stopped',
    follows: ['remedy.ts: rm'],
    needs: ['units', 'saves'],
    plant: ({ b }) => stop(b),
  },
  {
    reason: 'NoEligibleCandidate',
    when: 'the primary was stopped, and its standby may not take over',
    follows: ['remedy.ts: rm'],
    needs: ['units', 'saves'],
    plant: async (stage) => {
      await stage.command('drain', 'b');
      await stop(stage.a);
    },
    afterwards: (stage) => stage.command('undrain', 'b'),
  },
  {
    reason: 'PrimaryBlocked',
    when: 'a script that only reads does not end',
    follows: ['analysis-wording.ts: redis-cli SCRIPT KILL'],
    isForServersAlone: true,
    plant: ({ a }) => runScript(a),
  },
];

/** For each setting that doctor checks, a value that it reports. */
export const riskyValues: Readonly<Record<string, string>> = {
  appendfsync: 'no',
  'repl-backlog-size': '16384',
  'client-output-buffer-limit': 'replica 60mb 30mb 60',
  'repl-timeout': '19',
  'stop-writes-on-bgsave-error': 'no',
  'replica-priority': '0',
  timeout: '200',
  maxclients: '99',
  'auto-aof-rewrite-percentage': '0',
};
