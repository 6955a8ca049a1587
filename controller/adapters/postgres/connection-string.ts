import { readdir, readFile } from 'node:fs/promises';
import { type ConnectionOptions, checkServerIdentity, type SecureVersion } from 'node:tls';
import { attempt, codeOf } from '../../ports/error-code.ts';
import { splitAt } from '../../ports/files/split-at.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { systemAuthorities } from '../tls/certificate-chain.ts';
import { flawOf } from './keywords.ts';
import { type ConnectionParameters, protectionOf, requestedSslMode } from './protection.ts';

/** Builds the error for a bad connection string. `why` must not quote the string, which holds a password. */
export const invalidString = (why: string): UnderstudyError =>
  new UnderstudyError('SecretUnavailable', `the connection string ${why}`);

/** libpq's environment variables that restrict a connection, apart from those for sslmode and the TLS files. */
const envVariables = {
  channel_binding: 'PGCHANNELBINDING',
  require_auth: 'PGREQUIREAUTH',
  gssencmode: 'PGGSSENCMODE',
  ssl_min_protocol_version: 'PGSSLMINPROTOCOLVERSION',
  target_session_attrs: 'PGTARGETSESSIONATTRS',
};

/**
 * Parses a PostgreSQL URI or keyword/value string as libpq does, or a node-postgres socket form. Throws
 * UnderstudyError.
 */
export const parseConnectionString = (input: string, inCluster = false): ConnectionParameters =>
  inCluster ? confineToCluster(parse(input).parameters) : parse(input).parameters;

/** Denies a Kubernetes group the controller's client certificate, user and Unix sockets. A CA file is allowed. */
function confineToCluster(parameters: ConnectionParameters): ConnectionParameters {
  const { user, hostaddr, host = hostaddr ?? '' } = parameters;
  const file = ['sslkey', 'sslcert'].find((keyword) => parameters[keyword] !== undefined);
  if (file !== undefined)
    throw invalidString(`has ${file}, but a group in a cluster cannot use the controller's files.`);
  if (user === undefined || `${host},${hostaddr ?? host}`.split(',').some((one) => /^(\/|$)/.test(one)))
    throw invalidString('must name a user and a TCP host in a cluster: postgres://user:password@host/db');
  return { port: '5432', dbname: user, ...parameters, sslcertmode: 'disable' };
}

/** Warns of entries that are ignored or reinterpreted. undefined if there are none, or if parsing fails. */
export const connectionWarning = (input: string): string | undefined =>
  attempt(() =>
    parse(input)
      .warnings.map((one) => `The connection string has ${one}`)
      .join(' '),
  ) || undefined;

const uriStart = /^(socket:|[a-z][a-z0-9+.-]*:\/\/)/i;

/** Returns the part that may be an unescaped password: up to the last @ of a URI, or from `password=` to the end. */
function secretPartOf(text: string): string {
  const plain = percentDecode(text);
  return [/:\/\/[^:]*:(.*)@/s, /(?:password|passwd|pwd)\s*=(.*)/is]
    .map((form) => form.exec(plain)?.[1])
    .join(' ');
}

/** Whether the host, port or database of a URI may really be parts of its password, since an @ follows them. */
export function mayBeMisread(input: string): boolean {
  const text = input.trim();
  const afterLogin = uriForm.exec(text)?.slice(3).join('') ?? '';
  return uriStart.test(text) && /:\/\/[^/?]*:/.test(text) && afterLogin.includes('@');
}

function parse(input: string): { parameters: ConnectionParameters; warnings: readonly string[] } {
  const text = input.trim();
  if (text.startsWith('/')) {
    const [host, dbname] = text.split(' ');
    return { parameters: { host, dbname }, warnings: [] };
  }
  const isUri = uriStart.test(text);
  const entries = [
    ...Object.entries(envVariables)
      .map(([keyword, name]): Entry => [keyword, process.env[name] ?? ''])
      .filter(hasValue),
    ...(isUri ? fromUri(text) : fromKeywords(text)),
  ];
  const parameters = Object.fromEntries(entries.filter(hasValue));
  const warnings = [...new Map(entries)].flatMap(([keyword, value]) => {
    const flaw = flawOf(keyword, value, parameters, secretPartOf(text));
    if (flaw === undefined) return [];
    if (flaw.isFatal) throw invalidString(`has ${flaw.what}. ${flaw.remedy}`);
    const added = protectionOf(keyword, value, parameters);
    Object.assign(parameters, added);
    const meaning = Object.keys(added).map((name) => (name === 'sslmode' ? `sslmode=${added[name]}` : name));
    return meaning.length === 0
      ? `${flaw.what}, which is ignored. ${flaw.remedy}`
      : `${flaw.what}, which counts as ${meaning.join(' and ')}. Write that as psql takes it.`;
  });
  if (isUri && !/^(postg|pg|psql|socket:)/i.test(text))
    warnings.push('an unknown scheme. Begin it with postgres://');
  if (text.includes('\ufffd')) warnings.push('bytes that are not UTF-8. Save it as UTF-8.');
  return { parameters, warnings };
}

const hasValue = ([, value]: Entry): boolean => value !== '';

type Entry = readonly [string, string];

function fromKeywords(text: string): readonly Entry[] {
  const pairs = [...text.matchAll(/([\w-]+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|(?!')((?:\\.|[^\s\\])*))\s*/gsy)];
  const parsed = pairs.reduce((length, [pair]) => length + pair.length, 0);
  if (parsed < text.length || text === '')
    throw invalidString(
      `is invalid at character ${parsed + 1}. Write postgres://user:password@host/database or host=… user=… password='…' dbname=…`,
    );
  return pairs.map(([, keyword = '', quoted, bare]) => [
    keyword,
    (quoted ?? bare ?? '').replace(/\\(.)/gs, '$1'),
  ]);
}

/**
 * Splits a URI into scheme, login, hosts, path and query. `URL` would reject several hosts, and end a
 * password at # or ?. An @ ends the login, unless it stands in a query that follows hosts with valid ports.
 */
const uriForm =
  /^([^:]+):(?:\/\/)?(?:(?!(?:\[[^\]]*\]|:\d*(?=[,?])|[^/@:?[])*\?\w+=)([^/]*)@)?([^/?]*)([^?]*)\??(.*)$/s;

function fromUri(text: string): readonly Entry[] {
  const [, scheme, login = '', authority = '', path = '', query = ''] = uriForm.exec(text) ?? [];
  const [user, password] = splitAt(login, ':');
  const servers = authority.split(',').map((server) => {
    const [, address, port = ''] = /^\[([^\]]*)\](?::(.*))?$/.exec(server) ?? [];
    return address === undefined ? splitAt(server, ':') : [address, port];
  });
  const queryPairs = query
    .split('&')
    .filter(Boolean)
    .map((pair) => splitAt(pair, '='));
  const isSocket = scheme === 'socket';
  const entries: readonly Entry[] = [
    ['user', user],
    ['password', password],
    ['host', isSocket ? path : servers.map(([host]) => host).join(',')],
    ['port', servers.map(([, port]) => port).join(',')],
    ['dbname', isSocket ? (queryPairs.find(([name]) => name === 'db')?.[1] ?? '') : path.slice(1)],
    ...queryPairs.filter(([name]) => !(isSocket && ['db', 'encoding'].includes(name))),
  ];
  // URL builders write the spaces in `options` as +.
  return entries.map(([name, value]) => [
    percentDecode(name),
    percentDecode(name === 'options' ? value.replaceAll('+', ' ') : value),
  ]);
}

/** Percent-decodes a text. A % that starts no escape stands for itself. */
const percentDecode = (text: string): string =>
  text.replace(/(?:%[0-9a-f]{2})+/gi, (bytes) => Buffer.from(bytes.replaceAll('%', ''), 'hex').toString());

/**
 * Returns the TLS options to try in turn for the sslmode, as libpq does; false is plain text. Throws UnderstudyError.
 */
export async function tlsAttempts(
  parameters: ConnectionParameters,
  host: string,
): Promise<readonly (ConnectionOptions | false)[]> {
  const mode = requestedSslMode(parameters) ?? 'prefer';
  if (mode === 'disable' || host.startsWith('/')) return [false];
  const ca =
    parameters.sslrootcert === 'system' ? undefined : await readPem(parameters, 'sslrootcert', 'root.crt');
  const files = {
    ca,
    crl: [(await readPem(parameters, 'sslcrl', 'root.crl')) ?? [], await revocationLists(parameters)].flat(),
    ...(parameters.sslcertmode !== 'disable' && {
      cert: await readPem(parameters, 'sslcert', 'postgresql.crt'),
      key: await readPem(parameters, 'sslkey', 'postgresql.key'),
    }),
    minVersion: tlsVersion(parameters.ssl_min_protocol_version),
    maxVersion: tlsVersion(parameters.ssl_max_protocol_version),
    passphrase: parameters.sslpassword,
  };
  const verifyFull = (): ConnectionOptions => ({
    ...files,
    ca: ca ?? systemAuthorities(),
    checkServerIdentity: (_address, certificate) => checkServerIdentity(host, certificate),
  });
  const anyName = { ...files, rejectUnauthorized: ca !== undefined, checkServerIdentity: () => undefined };
  switch (mode) {
    case 'allow':
      return [false, anyName];
    case 'prefer':
      return [anyName, false];
    case 'require':
      return [anyName];
    case 'no-verify':
      return [{ ...files, rejectUnauthorized: false }];
    case 'verify-ca':
      // Anybody can get a certificate from a public CA, so without a CA of its own the name is checked too.
      return [ca === undefined ? verifyFull() : anyName];
    case 'verify-full':
      return [verifyFull()];
    default:
      throw invalidString(
        'gets an unknown sslmode from PGSSLMODE. Use disable, allow, prefer, require, verify-ca or verify-full.',
      );
  }
}

const tlsVersion = (text = '') =>
  /^tlsv1(\.[123])?$/i.exec(text)?.[0].replace(/^tlsv/i, 'TLSv') as SecureVersion | undefined;

/** Reads the certificate revocation lists in sslcrldir, under the names that `openssl rehash` gives them. */
async function revocationLists({ sslcrldir: folder }: ConnectionParameters): Promise<string[]> {
  if (folder === undefined) return [];
  try {
    const names = (await readdir(folder)).filter((name) => /\.r\d+$/.test(name));
    if (names.length > 0)
      return await Promise.all(names.map((name) => readFile(`${folder}/${name}`, 'utf8')));
  } catch (cause) {
    throw invalidString(`names an sslcrldir that cannot be read (${codeOf(cause)}).`);
  }
  throw invalidString('names an sslcrldir without a revocation list. Prepare it with openssl rehash.');
}

async function readPem(
  parameters: ConnectionParameters,
  keyword: string,
  defaultName: string,
): Promise<string | undefined> {
  const path = parameters[keyword] ?? process.env[`PG${keyword.toUpperCase()}`];
  try {
    return await readFile(path ?? `${process.env.HOME ?? ''}/.postgresql/${defaultName}`, 'utf8');
  } catch (cause) {
    if (path === undefined) return undefined;
    throw invalidString(`names an ${keyword} file that cannot be read (${codeOf(cause)}).`);
  }
}
