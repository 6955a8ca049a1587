import type { Client, ClientConfig } from 'pg';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { Deadline } from '../time/deadline.ts';
import { clientClassFor } from './checked-login.ts';
import { invalidString, mayBeMisread, parseConnectionString, tlsAttempts } from './connection-string.ts';
import { type ConnectionParameters, requestedSslMode } from './protection.ts';

interface Connection {
  readonly client: Client;
  /** True if this server has the preferred role, so that no other host need be tried. */
  readonly isPreferred: boolean;
  /** Opens further connections to the same server in the same way. */
  readonly config: ClientConfig & { readonly Client: typeof Client };
}

interface Purpose {
  /** Wait for a slow host, since it may be the one that accepts writes. */
  readonly mustWrite?: boolean;
  /** A standby will do, if the string prefers one. */
  readonly onlyReads?: boolean;
  /** The string comes from a group's Kubernetes Secret, so it may not use the controller's own credentials. */
  readonly inCluster?: boolean;
}

/** Parameters that node-postgres takes under the same name. */
const passThroughNames = [
  'user',
  'password',
  'options',
  'application_name',
  'sslnegotiation',
  'statement_timeout',
  'lock_timeout',
  'idle_in_transaction_session_timeout',
];

/** What a server must satisfy for each value of target_session_attrs. */
const sessionTests: Readonly<Record<string, string>> = {
  'read-write': "current_setting('transaction_read_only') = 'off'",
  'read-only': "current_setting('transaction_read_only') = 'on'",
  primary: 'NOT pg_is_in_recovery()',
  standby: 'pg_is_in_recovery()',
};

/**
 * Connects as psql does, with or without TLS as sslmode allows. Of several hosts it prefers one that accepts
 * writes, unless the string asks for a standby. `limitMs` applies to each attempt.
 */
export async function connectPostgres(
  connectionString: string,
  limitMs: number,
  purpose: Purpose = {},
): Promise<Connection> {
  const parameters = parseConnectionString(connectionString, purpose.inCluster);
  return connect(parameters, limitMs, purpose).catch((cause: unknown) => {
    if (cause instanceof UnderstudyError || !mayBeMisread(connectionString)) throw cause;
    // The original error names the host, port or database, which may really be parts of the password.
    const { code = 'no answer' } = cause as NodeJS.ErrnoException;
    throw invalidString(
      `leads to no connection (${code}). If its password contains /, ? or @, write those as %2F, %3F and %40.`,
    );
  });
}

/** Whether the string asks for TLS without full verification, although the server would pass it. */
export async function skipsVerification(text: string, limitMs: number, inCluster = false): Promise<boolean> {
  const parameters = parseConnectionString(text, inCluster);
  if (!['allow', 'prefer', 'require', 'verify-ca'].includes(requestedSslMode(parameters) ?? '')) return false;
  const strict = { ...parameters, sslmode: 'verify-full' };
  const verified = await connect(strict, limitMs, { inCluster }).catch(() => undefined);
  await verified?.client.end();
  return verified !== undefined && verified.config.ssl !== false;
}

async function connect(
  parameters: ConnectionParameters,
  limitMs: number,
  { mustWrite = false, onlyReads = false, inCluster = false }: Purpose = {},
): Promise<Connection> {
  const common: Connection['config'] = {
    Client: await clientClassFor(parameters, limitMs, inCluster),
    application_name: parameters.fallback_application_name ?? 'understudy',
    ...Object.fromEntries(Object.entries(parameters).filter(([name]) => passThroughNames.includes(name))),
    database: parameters.dbname,
    enableChannelBinding: ['require', 'prefer'].includes(parameters.channel_binding ?? ''),
  };
  const servers = serversOf(parameters);
  const { target_session_attrs: wanted = 'any' } = parameters;
  const isChoosing = servers.length > 1 && !['standby', 'read-only'].includes(wanted);
  const preferred = wanted === 'prefer-standby' && onlyReads ? 'standby' : 'read-write';
  const faults: Error[] = [];
  const openers = servers.map(({ name, ...server }) => async (): Promise<Connection | undefined> => {
    for (const ssl of await tlsAttempts(parameters, name)) {
      const opened = await open({ ...common, ...server, ssl }, wanted, isChoosing ? preferred : 'any');
      if (!(opened instanceof Error)) return opened;
      faults.push(opened);
      if (/timeout expired/.test(opened.message)) break;
    }
    return undefined;
  });
  const chosen = await chooseServer(openers, limitMs / (servers.length + 1), mustWrite);
  if (chosen !== undefined) return chosen;
  // An error that only says that TLS, or plain text, is not offered is the least useful, so prefer any other.
  throw faults.find((fault) => !refusesTransport(fault)) ?? faults.at(-1);
}

/** pg_hba.conf has no entry for this transport (TLS or plain text), or the server has no TLS. */
const refusesTransport = ({ code, routine, message }: Error & { code?: string; routine?: string }): boolean =>
  (code === '28000' && routine === 'ClientAuthentication') || message.includes('does not support SSL');

/** Connects to one server, or returns the error. `required` and `preferred` are values of target_session_attrs. */
async function open(
  config: Connection['config'],
  required: string,
  preferred: string,
): Promise<Connection | Error> {
  const client = new config.Client(config);
  // The running query reports a lost connection; an event without a listener would crash the process.
  client.on('error', () => undefined);
  try {
    await client.connect();
    const passes = async (test: string | undefined): Promise<boolean> =>
      test === undefined || (await client.query(`SELECT 1 WHERE ${test}`)).rowCount !== 0;
    if (!(await passes(sessionTests[required])))
      throw invalidString('names no reachable server that matches its target_session_attrs.');
    return { client, config, isPreferred: await passes(sessionTests[preferred]) };
  } catch (cause) {
    void client.end().catch(() => undefined);
    return cause instanceof Error ? cause : new Error(String(cause));
  }
}

/** Lists the servers to try, in order. `name` is the host name that the certificate must match. */
function serversOf(
  parameters: ConnectionParameters,
): readonly { name: string; host: string; port: number }[] {
  const { host, hostaddr, port } = parameters;
  const { PGHOST, PGPORT = '' } = process.env;
  const ports = (port ?? PGPORT).split(',').map((text) => Number(text || 5432));
  if (!ports.every((one) => Number.isInteger(one) && one > 0 && one < 65_536))
    throw invalidString('has an invalid port. If its password contains / or ?, write those as %2F and %3F.');
  return (host ?? hostaddr ?? PGHOST ?? 'localhost,/var/run/postgresql').split(',').map((name, at) => ({
    name,
    host: hostaddr?.split(',')[at] || name,
    port: ports[at] ?? ports[0] ?? 5432,
  }));
}

/**
 * Connects to the first preferred server, or else to the first that answers. Closes the other connections. If
 * a server has not answered within `turnMs`, the next is tried in parallel. With `mustWrite`, it waits for
 * the pending servers even if a less suitable one has answered.
 */
async function chooseServer(
  openers: readonly (() => Promise<Connection | undefined>)[],
  turnMs: number,
  mustWrite: boolean,
): Promise<Connection | undefined> {
  const attempts: Promise<Connection | undefined>[] = [];
  let chosen: Connection | undefined;
  const offerCandidate = (opened: Connection | undefined): boolean => {
    if (chosen === undefined || opened?.isPreferred === true) chosen = opened;
    return chosen?.isPreferred === true;
  };
  try {
    for (const open of openers) {
      const attempt = open();
      attempts.push(attempt);
      if (offerCandidate(await new Deadline(turnMs).ignoreStalls().race(attempt, undefined))) return chosen;
    }
    for (const attempt of attempts)
      if ((chosen !== undefined && !mustWrite) || offerCandidate(await attempt)) break;
    return chosen;
  } finally {
    for (const attempt of attempts)
      attempt.then((opened) => (opened === chosen ? undefined : opened?.client.end())).catch(() => undefined);
  }
}
