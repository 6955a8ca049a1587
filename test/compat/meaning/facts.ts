// What a script can see of a running group, without what differs from run to run.
import { isIP } from 'node:net';
import type { Status } from '../../../crd/status.ts';
import { info } from '../../support/redis/info.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { agentReply } from '../routes.ts';

/** From the name of a fact to its value. */
export type Facts = Readonly<Record<string, string>>;

/** By `STORY: MOMENT`. */
export type Meaning = Readonly<Record<string, Facts>>;

const checks = ['primary', 'read-write', 'replica', 'replica?lag=10MB', 'read-only', 'health'];
const laterChecks = ['writable', 'linked', 'working'];

export async function routeFacts(origin: string): Promise<Facts> {
  const facts: Record<string, string> = {};
  const ofNodes = ['a', 'b'].flatMap((node) =>
    [...checks, ...laterChecks].map((one) => `/stage/${node}/${one}`),
  );
  for (const path of ['/healthz', '/readyz', ...ofNodes]) {
    const response = await fetch(origin + path);
    await response.arrayBuffer();
    if (response.status !== 404) facts[`GET ${path}`] = String(response.status);
  }
  for (const path of ['/stage/a/agent', '/stage/b/agent'])
    facts[`GET ${path}`] = await agentReply(origin, path);
  return facts;
}

export async function settingsOf(server: RedisServer): Promise<Facts> {
  const reply = (await server.call('CONFIG', 'GET', '*')) as string[];
  return Object.fromEntries(reply.flatMap((word, at) => (at % 2 === 0 ? [[word, reply[at + 1] ?? '']] : [])));
}

/** A change to any other setting is a fact too. */
const touched = ['requirepass', 'masterauth', 'masteruser', 'min-replicas-to-write', 'min-replicas-max-lag'];
/** `INFO` gives the primary, and the others are aliases. */
const repeated = /^replicaof$|slave/;

export async function redisFacts(server: RedisServer, atStart: Facts): Promise<Facts> {
  if (server.pid === undefined) return {};
  const settings = await settingsOf(server);
  const {
    role = '',
    master_host: host,
    master_link_status: link,
  } = await server.withClient((client) => info(client, 'replication'));
  const others = Object.keys(settings)
    .filter((name) => settings[name] !== atStart[name] && !touched.includes(name) && !repeated.test(name))
    .sort();
  const facts = [
    ...[...touched, ...others].map((name) => [name, settings[name] ?? '']),
    ['other settings that were changed', others.join(' ')],
    ['role', role],
    ...(host === undefined ? [] : [['master_host', isIP(host) === 0 ? host : 'IP']]),
    ...(link === undefined ? [] : [['master_link_status', link]]),
  ];
  const anonymous = (value: string): string =>
    value.replace(server.password, 'PASSWORD').replace(/-[0-9a-f]{16}-[0-9a-f]{8}:/, '-ID-TAG:');
  return Object.fromEntries(facts.map(([name, value = '']) => [`${server.name} ${name}`, anonymous(value)]));
}

export function statusFacts({ currentPrimary = '', conditions = [], findings = [] }: Status): Facts {
  const watched = ['Ready', 'PrimaryAvailable', 'FailoverReady'];
  return Object.fromEntries([
    ['currentPrimary', currentPrimary],
    ...conditions.flatMap(({ type, status }) =>
      watched.includes(type) ? [[`condition ${type}`, status]] : [],
    ),
    ...findings.map(({ reason, subject, severity }) => [`finding ${reason} ${subject}`, severity]),
  ]);
}
