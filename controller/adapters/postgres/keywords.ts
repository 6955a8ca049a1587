import { nearest } from '../../../crd/nearest-name.ts';
import { authMethods, type ConnectionParameters, sslModes } from './protection.ts';

/** An entry of a connection string that libpq would refuse, or that we cannot honour. */
export interface Flaw {
  /**
   * Describes the entry. Never quotes its value: if a value is missing, the password after it is parsed as the value.
   */
  readonly what: string;
  readonly remedy: string;
  /** True if the entry cannot be ignored, because we would then log in to a server that the string does not name. */
  readonly isFatal: boolean;
}

/** Validates a keyword's value. Returns advice if the value cannot be honoured, and undefined if it is fine. */
type Rule = (value: string, all: ConnectionParameters) => string | undefined;

const matching =
  (pattern: RegExp, wanted: string): Rule =>
  (value) =>
    pattern.test(value) ? undefined : `Use ${wanted}.`;
const oneOf = (...values: string[]): Rule =>
  matching(new RegExp(`^(${values.join('|')})$`), values.join(', ').replace(/, (?=\S+$)/, ' or '));
const ruleFor = (keywords: string, rule: Rule = () => undefined) =>
  Object.fromEntries(keywords.split(' ').map((keyword) => [keyword, rule]));
const countOf = (list = ''): number => list.split(',').length;

const rules: Readonly<Record<string, Rule>> = {
  ...ruleFor('host dbname user password sslcert sslkey sslpassword sslrootcert sslcrl sslcrldir'),
  ...ruleFor(
    'ssl_min_protocol_version ssl_max_protocol_version',
    matching(/^(TLSv1(\.[123])?)?$/i, 'TLSv1.2 or TLSv1.3'),
  ),
  hostaddr: (value, { host }) =>
    host && value && countOf(host) !== countOf(value) ? 'Give one for each host.' : undefined,
  port: (value, { host, hostaddr }) =>
    [1, countOf(host ?? hostaddr ?? value)].includes(countOf(value))
      ? undefined
      : 'Give one port, or one for each host.',
  service: () => 'Write the parameters of that service into the string.',
  sslmode: oneOf(...sslModes),
  ssl: matching(/^(true|false|0|1|disable|allow|prefer|require|no-verify|verify-(ca|full))$/, 'sslmode'),
  requiressl: oneOf('0', '1'),
  sslnegotiation: oneOf('postgres', 'direct'),
  channel_binding: oneOf('disable', 'prefer', 'require'),
  gssencmode: oneOf('disable', 'prefer'),
  require_auth: matching(authMethods, 'a list of methods, such as scram-sha-256 or !password,!md5'),
  ...ruleFor('options application_name fallback_application_name client_encoding sslcompression'),
  // Accepted and unused: they configure authentication methods that are not supported anyway.
  ...ruleFor('krbsrvname gsslib gssdelegation oauth_issuer oauth_client_id oauth_client_secret oauth_scope'),
  // Validated but unused: each attempt and query has a short timeout of its own.
  ...ruleFor(
    'connect_timeout tcp_user_timeout keepalives keepalives_idle keepalives_interval keepalives_count',
    matching(/^\s*[+-]?\d+\s*$/, 'a whole number'),
  ),
  target_session_attrs: oneOf('any', 'read-write', 'read-only', 'primary', 'standby', 'prefer-standby'),
  load_balance_hosts: oneOf('disable', 'random'),
  min_protocol_version: oneOf('3.0'),
  max_protocol_version: oneOf('3.0', '3.2', 'latest'),
  replication: oneOf('0', 'false', 'off', 'no'),
  sslsni: oneOf('1'),
  sslcertmode: oneOf('disable', 'allow'),
  passfile: (_file, { password }) => (password ? undefined : 'Write the password into the string.'),
  requirepeer: (_user, { host = '/' }) => (host.includes('/') ? 'Remove it.' : undefined),
  ...ruleFor('sslkeylogfile scram_client_key scram_server_key', () => 'Remove it.'),
  // Not libpq's: node-postgres's timeouts, and the hints for connection pools in the URLs that hosting
  // services hand out.
  ...ruleFor(
    'statement_timeout lock_timeout idle_in_transaction_session_timeout query_timeout',
    matching(/^\d+(ms)?$/, 'a number of milliseconds'),
  ),
  ...ruleFor('uselibpqcompat pgbouncer connection_limit pool_timeout supa'),
  schema: matching(/^public$/, "the role's search_path"),
};

/**
 * Validates one entry of a PostgreSQL connection string. Nothing from `secret`, which may be the password, is quoted.
 */
export function flawOf(
  keyword: string,
  value: string,
  all: ConnectionParameters,
  secret: string,
): Flaw | undefined {
  if (Object.hasOwn(rules, keyword)) {
    const remedy = rules[keyword]?.(value, all);
    const what = `a value for ${keyword} that is invalid or not supported`;
    return remedy === undefined
      ? undefined
      : { what, remedy, isFatal: keyword === 'service' && value !== '' };
  }
  const name = /^[A-Za-z_.-]{1,40}$/.test(keyword) ? `the unknown keyword ${keyword}` : 'an unknown keyword';
  const what = secret.includes(keyword) ? 'an unknown keyword in or after its password' : name;
  const hasNoServer = (all.host ?? all.hostaddr) === undefined;
  if (hasNoServer && /^"?([\w+:]+:\/\/|host=)/.test(value))
    return { what, remedy: 'Keep only what follows the =, without quotes.', isFatal: true };
  const isHost = /^(pg|db_?|postgres_)?(host_?(name)?|server|addr(ess)?)$/i.test(keyword);
  const likelyKeyword = isHost ? 'host' : nearest(keyword.slice(0, 40).toLowerCase(), Object.keys(rules));
  const remedy = likelyKeyword === undefined ? 'Remove it.' : `It resembles ${likelyKeyword}.`;
  return { what, remedy, isFatal: hasNoServer && likelyKeyword?.startsWith('host') === true };
}
