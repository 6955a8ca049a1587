import { dnsLabel, host as hostFormat } from '../../../../crd/field-formats.ts';
import { attempt } from '../../../ports/error-code.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';

interface ServerUrl {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** The URL without its password. */
  readonly shown: string;
}

export interface ServerUrls {
  readonly servers: readonly ServerUrl[];
  readonly usesTls: boolean;
  readonly username: string | undefined;
  readonly password: string | undefined;
}

export const isUrl = (place: string): boolean => place.includes('://');

/**
 * Parses the URLs of Redis and Valkey. One of them may give the login for all. No error quotes a URL, for its password.
 */
export function parseServerUrls(places: readonly string[], hasOtherPassword: boolean): ServerUrls {
  const urls = places.map((place, at) => {
    const url = attempt(() => parseUrl(place, hasOtherPassword)) ?? malformed(place);
    if (typeof url === 'string') throw new UnderstudyError('BadUsage', `Server ${at + 1} ${url}`);
    return url;
  });
  const common = (key: 'protocol' | 'username' | 'password'): string | undefined => {
    const [value, other] = new Set(urls.map((url) => url[key]).filter(Boolean));
    if (other === undefined) return value;
    throw new UnderstudyError(
      'BadUsage',
      `The URLs differ in their ${key}, but a group has one for all nodes.`,
    );
  };
  const labels = urls.map(({ host }) => host.split('.')[0]?.toLowerCase().replaceAll('_', '-') ?? '');
  const areNames =
    new Set(labels).size === labels.length &&
    labels.every((label) => dnsLabel.safeParse(label).success && !/^\d+$/.test(label));
  return {
    servers: urls.map(({ host, port, shown }, at) => {
      return { name: (areNames && labels[at]) || `node-${at + 1}`, host, port, shown };
    }),
    usesTls: common('protocol') === 'rediss:',
    username: common('username'),
    password: common('password'),
  };
}

const notOfForm = 'is not of the form redis://HOST:PORT or rediss://HOST:PORT.';

const malformed = (place: string): string =>
  place.includes('@')
    ? `${notOfForm} A password in it must be percent-encoded. Or pass --password-from.`
    : notOfForm;

/** Returns the parts, or what is wrong. It ignores the database, and options that concern only a client. */
function parseUrl(place: string, hasOtherPassword: boolean) {
  const url = new URL(place);
  const { username, password, host, hostname, port, pathname, search, hash } = url;
  const protocol = url.protocol.replace(/^valkey/, 'redis');
  if (!/^rediss?:$/.test(protocol)) return 'must begin with redis://, rediss://, valkey:// or valkeys://.';
  const hasOption = (pattern: RegExp): boolean =>
    [...url.searchParams.keys()].some((key) => pattern.test(key));
  if (hasOption(/pass|user|auth/i))
    return 'has a login after the "?". Write it as redis://USER:PASSWORD@HOST.';
  if (!/^(\/\d*)?$/.test(pathname + hash) || search.includes('@')) return malformed(place);
  if (protocol === 'redis:' && hasOption(/ssl|tls/i))
    return 'has an option for TLS after the "?". Remove it, and begin with rediss:// if the server uses TLS.';
  // Like redis-cli, take a single word before the @ for the password, unless that is known.
  const [user, secret] = password === '' && !hasOtherPassword ? ['', username] : [username, password];
  return {
    protocol,
    username: decodeURIComponent(user),
    password: decodeURIComponent(secret),
    host: hostFormat.parse(hostname.replace(/^\[(.*)\]$/, '$1')),
    port: Number(port || 6379),
    shown: `${protocol}//${user === '' ? '' : `${user}@`}${host}`,
  };
}
