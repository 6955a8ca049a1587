import { lastingRedisCommand } from '../facts/redis-command.ts';
import { rewriteHazard } from '../plan/settings/config-rewrite.ts';
import { configAilments } from './config-checks.ts';
import type { Ailment, ExaminedNode, Patient } from './patient.ts';
import { fixedBy } from './patient.ts';

/** A setting of Redis that is a trap: what it does, and a value that is well. */
interface Trap {
  readonly setting: string;
  readonly urgency: Ailment['urgency'];
  readonly isTrap: (value: string, node: ExaminedNode, patient: Patient) => boolean;
  readonly why: string;
  readonly better: string | ((node: ExaminedNode, patient: Patient) => string);
}

const mega = 1_048_576;
/** The replication backlog must last for a cut of so many seconds. */
const cutSeconds = 60;

/** How much the backlog should hold: what is written in a minute at the fastest that was seen. */
function backlogFor({ group }: Patient): number {
  const rate = group.status.primaryLastSeen?.bytesPerSecond ?? 0;
  return Math.max(mega, Math.ceil((rate * cutSeconds) / mega) * mega);
}

/** The hard limit of the third kind of clients: `normal 0 0 0 slave 268435456 67108864 60 pubsub …`. */
const replicaBuffer = (value: string): number => Number(value.split(/\s+/)[5] ?? 0);

const traps: readonly Trap[] = [
  {
    setting: 'appendfsync',
    urgency: 2,
    isTrap: (value, { settings }) => value === 'no' && settings.appendonly === 'yes',
    why: 'leaves it to the kernel when its append-only file reaches the disk: a power cut costs up to 30 s of writes',
    better: 'everysec',
  },
  {
    setting: 'maxmemory',
    urgency: 2,
    isTrap: (value, { machine }) => Number(value) > (machine?.memoryBytes ?? Number.POSITIVE_INFINITY) * 0.9,
    why: 'may use more memory than its machine has: the kernel kills it one day',
    better: ({ machine }) => String(Math.floor(((machine?.memoryBytes ?? 0) * 0.6) / mega) * mega),
  },
  {
    setting: 'repl-backlog-size',
    urgency: 2,
    isTrap: (value, _node, patient) => Number(value) < backlogFor(patient),
    why: 'remembers less than a minute of writes for its replicas (repl-backlog-size): after a short cut of the network they copy everything again, and none can take over meanwhile',
    better: (_node, patient) => String(backlogFor(patient)),
  },
  {
    setting: 'client-output-buffer-limit',
    urgency: 2,
    isTrap: (value) => replicaBuffer(value) > 0 && replicaBuffer(value) < 64 * mega,
    why: 'drops a replica that is a few megabytes behind (client-output-buffer-limit): it may never get in sync',
    better: 'replica 268435456 67108864 60',
  },
  {
    setting: 'repl-timeout',
    urgency: 2,
    isTrap: (value) => Number(value) < 20,
    why: 'gives its replication link up after a short silence (repl-timeout): a busy moment costs a whole copy',
    better: '60',
  },
  {
    setting: 'stop-writes-on-bgsave-error',
    urgency: 2,
    isTrap: (value) => value === 'no',
    why: 'goes on when it cannot write to its disk (stop-writes-on-bgsave-error no): nobody notices that nothing is saved',
    better: 'yes',
  },
  {
    setting: 'replica-priority',
    urgency: 2,
    isTrap: (value) => value === '0',
    why: 'is never to be promoted (replica-priority 0)',
    better: '100',
  },
  {
    setting: 'timeout',
    urgency: 3,
    isTrap: (value) => Number(value) > 0 && Number(value) < 300,
    why: 'closes the connections of programs that say nothing for a while (timeout): some do not come back',
    better: '0',
  },
  {
    setting: 'maxclients',
    urgency: 2,
    isTrap: (value) => Number(value) < 100,
    why: 'takes so few connections (maxclients) that the controller may find no place when it matters',
    better: '10000',
  },
  {
    setting: 'auto-aof-rewrite-percentage',
    urgency: 3,
    isTrap: (value, { settings }) => value === '0' && settings.appendonly === 'yes',
    why: 'lets its append-only file grow without end (auto-aof-rewrite-percentage 0)',
    better: '100',
  },
];

/** The settings that the doctor asks for. None of them is a secret. */
export const examinedSettings: readonly string[] = [
  ...traps.map(({ setting }) => setting),
  'appendonly',
  'bind',
];

export const redisAilments = (patient: Patient): Ailment[] => [
  ...configAilments(patient),
  ...trapAilments(patient),
];

const trapAilments = (patient: Patient): Ailment[] =>
  patient.nodes.flatMap((node) =>
    traps.flatMap((trap) => {
      const value = node.settings[trap.setting];
      if (value === undefined || !trap.isTrap(value, node, patient)) return [];
      return [ailmentOf(trap, node, patient)];
    }),
  );

function ailmentOf({ setting, urgency, why, better }: Trap, node: ExaminedNode, patient: Patient): Ailment {
  const { facts, config } = node;
  const isRewriteUnsafe = config !== undefined && rewriteHazard(config) !== undefined;
  const value = typeof better === 'string' ? better : better(node, patient);
  return {
    subject: setting,
    urgency,
    message: `Redis on ${facts.name} ${why}.`,
    about: facts.name,
    ...fixedBy(
      lastingRedisCommand(patient.group.spec, facts, ['CONFIG', 'SET', setting, value], isRewriteUnsafe),
    ),
  };
}
