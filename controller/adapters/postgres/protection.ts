/** Maps misspelt or other drivers' TLS keywords to libpq's, since ignoring them would weaken a database connection. */
import { nearest } from '../../../crd/nearest-name.ts';

/** Connection parameters under libpq's keywords. `host`, `hostaddr` and `port` are comma-separated lists. */
export type ConnectionParameters = Readonly<Record<string, string | undefined>>;

/** `ssl=…` is JDBC's and node-postgres's spelling. */
const sslAliases: Readonly<Record<string, string>> = {
  true: 'require',
  1: 'verify-full',
  0: 'disable',
  false: 'disable',
};

/** Returns the sslmode that the string or environment asks for. Naming a certificate implies `require` by default. */
export function requestedSslMode(parameters: ConnectionParameters): string | undefined {
  const { sslmode, ssl, sslrootcert, sslcert, sslnegotiation } = parameters;
  if (sslmode !== undefined) return sslmode;
  if (ssl !== undefined) return sslAliases[ssl] ?? ssl;
  if (sslrootcert === 'system') return 'verify-full';
  const impliesTls = (sslrootcert ?? sslcert) !== undefined || sslnegotiation === 'direct';
  if (parameters.requiressl === '1' && !process.env.PGSSLMODE?.startsWith('verify')) return 'require';
  return process.env.PGSSLMODE || (impliesTls ? 'require' : undefined);
}

/** From the weakest to the strictest. */
export const sslModes = ['disable', 'allow', 'prefer', 'no-verify', 'require', 'verify-ca', 'verify-full'];

const method = '(password|md5|gss|sspi|scram-sha-256|oauth|none)';
/** Matches a value of libpq's `require_auth`: a list of login methods, of which all or none are negated with `!`. */
export const authMethods = new RegExp(`^((!?)${method}(,\\2${method})*)?$`);

type Translator = (value: string, all: ConnectionParameters) => ConnectionParameters;

const isOptional = (value: string): boolean =>
  /^(0|false|off|no|none|disabled?|allow|prefer(red)?)$/i.test(value);
const isOn = (value: string): boolean => /^(1|true|on|yes|enabled?|mandatory|required?)$/i.test(value);

const rankOf = (sslmode = ''): number => sslModes.indexOf(sslmode);

function atLeast(sslmode: string, all: ConnectionParameters): ConnectionParameters {
  const rank = rankOf(requestedSslMode(all) ?? 'prefer');
  if (rank >= 0) return rank < rankOf(sslmode) ? { sslmode } : {};
  // The requested mode is invalid. Take the strictest of `sslmode`, the string's other keywords and the environment.
  const otherModes = [all.ssl, undefined].map((ssl) => requestedSslMode({ ...all, sslmode: undefined, ssl }));
  return { sslmode: sslModes[Math.max(...[sslmode, ...otherModes].map(rankOf))] };
}

/** Like `atLeast`, unless the string turns TLS off: then there is no certificate to verify. */
const raiseTls = (sslmode: string, all: ConnectionParameters): ConnectionParameters =>
  requestedSslMode(all) === 'disable' ? {} : atLeast(sslmode, all);

/** Translates a value into an sslmode. An unknown value gets the strictest mode. */
const toSslMode: Translator = (value, all) => {
  if (isOptional(value)) return rankOf(requestedSslMode(all)) < 0 ? atLeast('prefer', all) : {};
  if (isOn(value) || /^(no|skip).?verify$/i.test(value)) return atLeast('require', all);
  return atLeast(/^verify.?ca$/i.test(value) ? 'verify-ca' : 'verify-full', all);
};

const file =
  (keyword: string): Translator =>
  (value, all) =>
    all[keyword] === undefined ? { [keyword]: value } : {};

/** By keyword, in lower case and with everything but letters removed. */
const translators: Readonly<Record<string, Translator>> = {
  sslmode: toSslMode,
  tlsmode: toSslMode,
  sslnegotiation: (value, all) => (/^direct$/i.test(value) ? atLeast('require', all) : {}),
  sslrootcert: file('sslrootcert'),
  sslcrl: file('sslcrl'),
  sslcrldir: file('sslcrldir'),
  channelbinding: (value) => (isOptional(value) ? {} : { channel_binding: 'require' }),
  // GSSAPI encrypts and proves who the server is, as verified TLS does.
  gssencmode: (value, all) => (isOptional(value) ? {} : atLeast('verify-full', all)),
  requireauth: (value, { require_auth: given = value }) => {
    const methods = value.toLowerCase().replaceAll(' ', '');
    // If the list is invalid, or differs from the string's own `require_auth`, insist on SCRAM.
    return { require_auth: given === value && authMethods.test(methods) ? methods : 'scram-sha-256' };
  },
  sslminprotocolversion: (value, { ssl_min_protocol_version: given = value }) => ({
    ssl_min_protocol_version: [value, given].every((one) => /1([._][012])?$/.test(one))
      ? 'TLSv1.2'
      : 'TLSv1.3',
  }),
  // Prisma's sslcert is the certificate of the authority.
  sslaccept: (value, all) => ({
    ...(value !== 'accept_invalid_certs' && raiseTls('verify-full', all)),
    ...(value === 'strict' &&
      all.sslcert !== undefined &&
      all.sslkey === undefined &&
      file('sslrootcert')(all.sslcert, all)),
  }),
  sslfactory: (value, all) => (/(NonValidating|LibPQ)Factory$/.test(value) ? {} : raiseTls('verify-ca', all)),
  sslfactoryarg: (value, all) =>
    value.startsWith('file:') ? file('sslrootcert')(value.slice('file:'.length), all) : {},
};

/** Keywords that resemble those above but protect nothing. Listed so that they are not taken for misspellings. */
const harmless = ['sslcert', 'sslkey', 'sslsni', 'sslcertmode', 'sslcompression', 'sslmaxprotocolversion'];

/** Returns parameters that only tighten security, for an entry that libpq refuses. `;` or `?` may begin another. */
export function protectionOf(
  keyword: string,
  value: string,
  all: ConnectionParameters,
): ConnectionParameters {
  const added: ConnectionParameters = {};
  for (const entry of `${keyword}=${value}`.split(/[;?](?=[\w -]+=)/)) {
    const [name = '', ...rest] = entry.split('=');
    Object.assign(added, translate(name, rest.join('='), { ...all, ...added }));
  }
  return added;
}

function translate(keyword: string, value: string, all: ConnectionParameters): ConnectionParameters {
  const name = keyword.toLowerCase().replace(/^pg|[^a-z]/g, '');
  // JDBC takes a bare `ssl` for true.
  if (name === 'ssl' && all.sslmode === undefined) return toSslMode(value || 'true', all);
  if (value === '') return {};
  if (/^(ssl|tls)?(ca(cert)?|rootcert(ificate)?)(file)?$/.test(name)) return file('sslrootcert')(value, all);
  const meant =
    name.length < 6 ? undefined : nearest(name, [...Object.keys(translators), ...harmless, 'requiressl']);
  if (meant !== undefined && meant !== 'requiressl') return translators[meant]?.(value, all) ?? {};
  return translateFlag(name, value, all);
}

/** Translates a boolean flag such as `useSSL=true`, `rejectUnauthorized=true` or `TrustServerCertificate=false`. */
function translateFlag(name: string, value: string, all: ConnectionParameters): ConnectionParameters {
  const isStrict = /^(strict|verify.?(ca|full|identity))$/i.test(value);
  if (!/ssl|tls|cert|crypt|secure|verify|unauthori|checkhost/.test(name)) return {};
  const isNegated = /^no|noverify|skip|insecure|disable|trust|invalid|selfsigned/.test(name);
  if (!(isNegated ? isOptional(value) : isOn(value) || isStrict)) return {};
  if (/verif|valid|unauthori|check|trust|insecure|selfsigned/.test(name)) return raiseTls('verify-full', all);
  return toSslMode(isNegated ? 'require' : value, all);
}
