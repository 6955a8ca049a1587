/** The wording for each row of the table in analysis.ts. */
import { forCount } from '../../crd/plural.ts';
import { say } from '../facts/advice.ts';
import { failedSave } from '../facts/causes/failed-save.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import type { HostView } from '../facts/observation.ts';
import { isRedisKnownToRun } from '../facts/process-evidence.ts';
import { redisCommand } from '../facts/redis-command.ts';
import { redisProblem } from '../facts/why-unusable.ts';
import { type Wording, worded } from '../facts/wording.ts';
import type { Advice } from '../reasons.ts';

export const busyScript = (name: string): Wording => ({
  fact: `A script has been running on ${name} for too long.`,
  why: 'Redis there answers every client with BUSY.',
});

const texts = {
  unverified: ({ name }) => ({ fact: `${name} has restarted, and a replica may have newer data.` }),
  restartedStale: ({ name }) => ({
    fact: `${name} restarted without data that its replica still has.`,
    why: `Copying from ${name} now would destroy that data.`,
  }),
  diskFailing: (node, { spec }) => {
    const state = node.primary?.writeBlock === 'disk' ? 'refuses writes (MISCONF): it' : 'answers, but';
    return worded({ fact: `${node.name} ${state} cannot save its data.` }, failedSave(spec, node));
  },
  alive: ({ name }) => ({ fact: `${name} answers as the primary.` }),
  demoted: ({ name }) => ({ fact: `${name} answers as a replica, and no node answers as the primary.` }),
  loading: ({ name }) => ({
    fact: `${name} is loading its data from disk.`,
    why: 'It serves no client until that is done.',
  }),
  busyScript: ({ name }) => busyScript(name),
  busyScriptWithoutHost: (node, { spec }) => ({
    ...busyScript(node.name),
    step: say`To end it, run on ${node.name}: ${redisCommand(spec, node, ['SCRIPT', 'KILL'])}`,
    more: 'If the script has written data, only a restart of Redis ends it, which loses all unsaved writes.',
  }),
  unauthorised: ({ name }) => ({
    fact: `${name} refuses the group's password.`,
    why: 'This does not trigger a failover.',
    step: `Fix spec.redis.auth, or requirepass on ${name}.`,
  }),
  dropsConnections: ({ name }) => ({
    fact: `The Redis port of ${name} closes each connection at once.`,
    why: 'Its replicas have lost contact.',
  }),
  unusable: ({ name, redis }) => ({
    fact: `Redis on ${name} ${redisProblem(redis)}.`,
    why: 'This does not trigger a failover.',
  }),
  justLost: ({ name }) => ({
    fact: `${name} does not answer, though its replicas heard from it a moment ago.`,
    why: 'The controller waits a little to see whether it is down.',
  }),
  isolatedFromController: ({ name, redis }) => ({
    fact: `${name} is alive, but the controller cannot reach it.`,
    why: 'A replica still hears from it.',
    step: `Fix the network between the controller and ${name}.`,
    more:
      redis.state === 'silent'
        ? 'A CLIENT PAUSE ALL there looks the same, and lasts until its timeout.'
        : undefined,
  }),
  crashed: ({ name }) => ({
    fact: `Redis on ${name} has crashed.`,
    why: 'Its host and its replicas confirm it.',
  }),
  stopped: ({ name }) => ({ fact: `Redis on ${name} was stopped cleanly, perhaps to restart it.` }),
  stopping: ({ name }) => ({ fact: `Redis on ${name} was told to stop, and is still saving its data.` }),
  exited: ({ name }) => ({
    fact: `Redis on ${name} has ended.`,
    why: 'Its port is closed, and its replicas have lost contact.',
  }),
  portClosed: ({ name, host }) => ({
    fact: `Redis on ${name} accepts no connections${isRedisKnownToRun(host) ? ', though it is running' : ''}.`,
  }),
  busyCommand: ({ name }) => ({
    fact: `Redis on ${name} has been busy with one command for too long and answers nobody.`,
  }),
  hung: ({ name, host }) => ({
    fact: `Redis on ${name} ${isRedisKnownToRun(host) ? 'is running, but ' : ''}answers neither the controller nor its replicas.`,
  }),
  hostDown,
  allUnreachable,
} satisfies Record<string, (node: NodeFacts, group: GroupFacts) => Wording>;

export type AnalysisText = keyof typeof texts;

export const analysisWording = (says: AnalysisText, node: NodeFacts, group: GroupFacts): Advice =>
  worded<Wording>(texts[says](node, group));

function hostDown({ name, host }: NodeFacts): Wording {
  if (host.state === 'silent')
    return {
      fact: `${name} is unreachable.`,
      why: 'Neither its Redis nor its host answers, and no replica hears from it.',
    };
  const fact = `Redis on ${name} does not answer.`;
  return { fact, why: `Its replicas have lost contact. ${whyNoHostEvidence(host)}` };
}

function whyNoHostEvidence(host: HostView): string {
  if (host.state === 'unusable') return 'Its host answers, but cannot be used (see HostUnusable in status).';
  if (host.state === 'none') return 'It has no ssh in the spec, so its machine was not checked.';
  return 'Its host answers, but does not know whether Redis runs: the spec names no unit that runs it.';
}

function allUnreachable({ name }: NodeFacts, { nodes }: GroupFacts): Wording {
  const standbys = othersThan(nodes, { name });
  if (standbys.some(({ data }) => data !== undefined))
    return {
      fact: `${name} is unreachable.`,
      why: 'No standby replicates from it, so none can confirm a failure or take over.',
    };
  return {
    fact: `${name} and ${forCount(standbys.length, 'its standby are both', 'its standbys are all')} unreachable.`,
  };
}
