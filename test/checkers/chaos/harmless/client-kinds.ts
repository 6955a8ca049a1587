import type { Line } from './line.ts';
import { newsChannel, type Receipts } from './receipts.ts';

export interface ClientKind {
  readonly name: string;
  /** The pause between two rounds. Absent: it is idle, except when the workload checks all clients. */
  readonly paceMs?: number;
  /** How many connections it keeps when it connects directly. Absent: one. */
  readonly crowd?: number;
  /** It connects anew for each round. */
  readonly isFleeting?: boolean;
  /** It connects from the address whose network an annoyance takes away. */
  readonly isRemote?: boolean;
  /** Its user and password. Absent: the default user. */
  readonly login?: readonly [string, string];
  /** Sent once on each connection. */
  readonly greeting?: readonly string[];
  /** One round. Returns whether it did what this kind is there for. */
  readonly work: (line: Line, round: number, receipts: Receipts) => Promise<boolean>;
}

/** Their CLIENT LIST takes over 5 s on the link of a distant controller. */
export const idleClients = 2_000;

const ping = async (line: Line): Promise<boolean> => (await line.call('PING')) !== null;

export const clientKinds: readonly ClientKind[] = [
  {
    name: 'writer',
    paceMs: 100,
    work: async (line, round) => {
      await line.call(
        'SET',
        `session:${round % 1_000}`,
        'x'.repeat(200),
        'PX',
        String(500 + (round % 20) * 500),
      );
      if (round % 4 === 0) await line.call('LPUSH', 'jobs', String(round));
      return true;
    },
  },
  {
    name: 'bookkeeper',
    paceMs: 100,
    work: (line, _, receipts) => receipts.book((...args) => line.call(...args)).then(() => true),
  },
  {
    name: 'publisher',
    paceMs: 20,
    work: (line, _, receipts) => receipts.publish((...args) => line.call(...args)).then(() => true),
  },
  {
    name: 'blocked worker',
    paceMs: 0,
    work: async (line) => (await line.call('BRPOP', 'jobs', '0.5')) !== null,
  },
  {
    name: 'subscriber',
    paceMs: 500,
    greeting: ['SUBSCRIBE', newsChannel],
    work: async (line) => (await ping(line)) && line.messages > 0,
  },
  { name: 'quiet subscriber', isRemote: true, greeting: ['SUBSCRIBE', 'alarms'], work: ping },
  { name: 'idle client', crowd: idleClients, work: ping },
  {
    name: 'newcomer',
    paceMs: 200,
    isFleeting: true,
    work: async (line) => (await line.call('INCR', 'visits')) !== null,
  },
];

export const isSubscriber = ({ greeting }: ClientKind): boolean => greeting?.[0] === 'SUBSCRIBE';

/** It runs only during the annoyances that create its user. */
export const application = {
  name: 'application',
  paceMs: 100,
  login: ['shop', 'new-password'],
  work: async (line) => (await line.call('INCR', 'orders')) !== null,
} as const satisfies ClientKind;
