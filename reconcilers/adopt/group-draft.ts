import { isCache } from './aof-default.ts';
import { foundPrograms, isSingleton } from './programs.ts';
import { primaryAmong, type SurveyedHost, speaksTls, type TlsFiles } from './surveyed-host.ts';

/** The directory in which systemd provides the controller's secrets (deploy/systemd/understudy.service). */
const credentialsDir = '/run/credentials/understudy.service';

/** The source of a secret: a credential of the service or, in a cluster, a key of a Secret. */
const sourceText = (namespace: string | undefined, file: string, secret: string, key = file): string =>
  namespace === undefined ? `{file: ${credentialsDir}/${file}}` : `{secret: {name: ${secret}, key: ${key}}}`;

/** Quotes a name that YAML would not parse as a string. */
const yamlString = (name: string): string =>
  /^[a-z][a-z0-9.-]*$/.test(name) && !/^(true|false|null|yes|no|on|off|y|n)$/.test(name)
    ? name
    : JSON.stringify(name);

const flowMap = (fields: Readonly<Record<string, string | number>>): string =>
  `{${Object.entries(fields)
    .map(([name, value]) => `${name}: ${value}`)
    .join(', ')}}`;

interface DraftOptions {
  /** If set, the draft is a Kubernetes manifest in this namespace. */
  readonly namespace?: string | undefined;
  /**
   * Copy the primary's limits and persistence settings into the spec, for review. Otherwise they stay with redis.conf.
   */
  readonly copiesSettings?: boolean;
  /** Whether the group has leases even without programs. */
  readonly hasLease?: boolean;
  /** More lines for `spec.failover`. */
  readonly timings?: string;
  /** Used if Redis speaks TLS. */
  readonly tls?: TlsFiles;
}

/** Generates the group's YAML file for running hosts, with explanatory comments. */
export function groupDraft(
  name: string,
  hosts: readonly SurveyedHost[],
  schema: URL,
  { namespace, copiesSettings = false, hasLease = true, timings = '', tls = {} }: DraftOptions = {},
): string {
  const guide = namespace === undefined ? 'docs/two-hosts.md' : 'docs/kubernetes.md';
  const primary = primaryAmong(hosts) ?? hosts[0];
  return [
    ...headLines(name, namespace, schema, guide),
    ...pausedLines,
    '  # Edit this line for a switchover.',
    `  primary: ${yamlString(primary?.name ?? '')}`,
    '  nodes:',
    ...hosts.flatMap((host) => nodeLines(host, primary?.redis?.unit || defaultUnit)),
    '  redis:',
    ...redisLines(primary, sourceText(namespace, 'redis-password', 'redis-auth', 'password')),
    ...(hosts.some(speaksTls) ? tlsLines(tlsSpec(tls, namespace)) : []),
    ...configLines(copiesSettings ? copiedSettings(primary) : {}, hosts),
    '  ssh:',
    `    privateKeyFrom: ${sourceText(namespace, 'ssh-key', 'understudy-ssh')}`,
    `    knownHostsFrom: ${sourceText(namespace, 'known-hosts', 'understudy-ssh')}`,
    ...programLines(hosts),
    ...(hasLease || timings !== '' ? ['  failover:'] : []),
    ...(hasLease ? leaseLines : []),
    timings,
  ].join('\n');
}

const headLines = (name: string, namespace: string | undefined, schema: URL, guide: string): string[] => [
  `# yaml-language-server: $schema=${schema.href}`,
  `# Generated from the running hosts. See ${guide}.`,
  'apiVersion: understudy.dev/v1alpha1',
  'kind: FailoverGroup',
  `metadata: ${flowText({ name, namespace })}`,
  'spec:',
];

const pausedLines: readonly string[] = [
  '  # While paused, the controller only observes. See: understudy plan, understudy resume',
  '  paused: true',
];

interface ServersOptions {
  readonly namespace: string | undefined;
  readonly paused: boolean;
  readonly auth: { readonly username: string | undefined; readonly passwordFrom: object } | undefined;
  readonly tls: TlsFiles | undefined;
}

/** Generates the group's YAML file for servers that the controller reaches through their Redis port alone. */
export function serversDraft(
  name: string,
  hosts: readonly SurveyedHost[],
  schema: URL,
  { namespace, paused, auth, tls }: ServersOptions,
): string {
  const redis = {
    auth: auth && { ...auth, passwordFrom: sourceOf(namespace, auth.passwordFrom, 'redis-auth', 'password') },
    tls: tls && tlsSpec(tls, namespace),
    config: needsAof(hosts) ? { appendonly: 'yes' } : undefined,
  };
  return [
    ...headLines(name, namespace, schema, 'docs/docker.md'),
    ...(paused ? pausedLines : []),
    '  # Edit this line for a switchover.',
    `  primary: ${yamlString(primaryAmong(hosts)?.name ?? hosts[0]?.name ?? '')}`,
    '  nodes:',
    ...hosts.map(
      ({ name, address, redis }) =>
        `    - ${flowText({ name, redis: { host: address, port: redis?.port } })}`,
    ),
    `  redis: ${flowText(redis)}`,
    '  failover:',
    '    # Replaces an unreachable primary without proof that it has stopped.',
    '    fencing: BestEffort',
    '    # Does not wait for a stopped Redis to start again.',
    '    stoppedGraceSeconds: 0',
    '',
  ].join('\n');
}

const sourceOf = (namespace: string | undefined, own: object, secret: string, key: string): object =>
  namespace === undefined ? own : { secret: { name: secret, key } };

/** In a cluster the client certificate is a Secret of the type kubernetes.io/tls, which has the key apart. */
function tlsSpec(
  { caFrom, clientCertFrom, clientKeyFrom, serverName }: TlsFiles,
  namespace: string | undefined,
): object {
  const keyFile = clientKeyFrom ?? clientCertFrom;
  return {
    caFrom: caFrom && sourceOf(namespace, { file: caFrom }, 'redis-ca', 'ca.crt'),
    clientCertFrom:
      clientCertFrom && sourceOf(namespace, { file: clientCertFrom }, 'redis-client', 'tls.crt'),
    clientKeyFrom: keyFile && sourceOf(namespace, { file: keyFile }, 'redis-client', 'tls.key'),
    serverName,
  };
}

function tlsLines(tls: object): string[] {
  const lines = Object.entries(tls).flatMap(([key, value]) =>
    value ? `      ${key}: ${flowText(value)}` : [],
  );
  return [`    tls:${lines.length === 0 ? ' {}' : ''}`, ...lines];
}

/** Writes nested maps on one line, without their undefined values. */
function flowText(value: unknown): string {
  if (typeof value !== 'object' || value === null)
    return typeof value === 'string' ? yamlString(value) : `${value}`;
  const fields = Object.entries(value).filter(([, item]) => item !== undefined);
  return flowMap(Object.fromEntries(fields.map(([key, item]) => [key, flowText(item)])));
}

const leaseLines: readonly string[] = [
  '    # Lets the standby take over from a lost machine, even in a group without programs.',
  '    lease: Always',
];

const defaultUnit = 'redis-server.service';

function nodeLines(host: SurveyedHost, groupUnit: string): string[] {
  const { name, address, tlsName, redis, ssh = { host: address, port: 22 } } = host;
  const ownUnit = redis?.unit && redis.unit !== groupUnit ? { unit: redis.unit } : {};
  return [
    `    - name: ${yamlString(name)}`,
    `      redis: ${flowMap({ host: tlsName ?? address, port: redis?.port ?? 6379, ...ownUnit })}`,
    `      # The controller gets a login of its own there.`,
    `      ssh: ${flowMap({ host: ssh.host, ...(ssh.port === 22 ? {} : { port: ssh.port }), user: 'understudy' })}`,
  ];
}

function redisLines(primary: SurveyedHost | undefined, passwordFrom: string): string[] {
  const { unit = '', password } = primary?.redis ?? {};
  return [
    ...(unit === '' || unit === defaultUnit ? [] : [`    unit: ${unit}`]),
    ...(password === undefined
      ? ['    # Redis has no password. Once it has: auth: {passwordFrom: {file: …}}']
      : [`    auth: {passwordFrom: ${passwordFrom}}`]),
  ];
}

const needsAof = (hosts: readonly SurveyedHost[]): boolean =>
  !isCache(hosts.map(({ redis }) => redis?.settings ?? {}));

const copiedSettings = (primary: SurveyedHost | undefined): Record<string, string> =>
  Object.fromEntries(
    Object.entries(primary?.redis?.settings ?? {}).filter(
      ([name, value]) => name !== 'maxmemory' || value !== '0',
    ),
  );

const aofLines: readonly string[] = [
  '      # With "no", a power cut loses every write since the last snapshot.',
  '      appendonly: "yes"',
];

function configLines(copied: Readonly<Record<string, string>>, hosts: readonly SurveyedHost[]): string[] {
  const getsAof = needsAof(hosts);
  const lines = [
    ...Object.entries(copied)
      .filter(([name]) => name !== 'appendonly' || !getsAof)
      .map(([name, value]) => `      ${name}: ${JSON.stringify(value)}`),
    ...(getsAof ? aofLines : []),
  ];
  return [
    '    # Settings to keep on every node. For the others, status reports where the nodes differ.',
    lines.length === 0 ? '    config: {}' : '    config:',
    ...lines,
  ];
}

function programLines(hosts: readonly SurveyedHost[]): string[] {
  const programs = foundPrograms(hosts);
  const singletons = programs.filter(isSingleton);
  const others = programs.filter((program) => !isSingleton(program));
  return [
    '  # These run beside the primary, and nowhere else. Leave out what does not depend on it.',
    singletons.length === 0 ? '  units: []' : '  units:',
    ...singletons.map(({ unit }) => `    - {name: ${unit}}`),
    ...others.map(
      ({ unit, on, peers }) =>
        `    # - {name: ${unit}}   # ${peers === undefined ? 'starts after Redis, but is not connected now' : `runs on ${on.map(({ name }) => name).join(' and ')} at once`}`,
    ),
  ];
}

/**
 * The fastest failover that a wired LAN and a controller on a third machine allow. docs/two-hosts.md has the trade-off.
 */
export const lanFailover = { unreachableAfterSeconds: 2, leaseSeconds: 5, killAfterSeconds: 2 } as const;

/**
 * Fast timings for a controller on each node. The lease is the shortest that outlasts an election
 * (docs/design/database.md). Detection keeps its default, so that in a partition the leader hands over before
 * it would fail over.
 */
export const pairFailover = { leaseSeconds: 9, killAfterSeconds: 2 } as const;

const failoverLines = (settings: object, ...comment: readonly string[]): string =>
  [
    ...comment.map((line) => `    # ${line}`),
    ...Object.entries(settings).map(([name, value]) => `    ${name}: ${value}`),
    '',
  ].join('\n');

export const lanLines: string = failoverLines(
  lanFailover,
  'Fast settings for a LAN. A Redis that hangs for 2 s is replaced. Writes and programs',
  'stop if controller and standby are both away for 5 s. Remove them for the defaults.',
);

export const pairLines: string = failoverLines(
  pairFailover,
  'Fast settings for a LAN. Writes and programs stop if the standby is away and no controller',
  `leads for ${pairFailover.leaseSeconds} s. Remove them for the defaults.`,
);
