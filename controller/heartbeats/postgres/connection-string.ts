import { UnderstudyError } from '../../ports/understudy-error.ts';

/** Connection parameters under libpq's keywords. `host`, `hostaddr` and `port` are comma-separated lists. */
export type ConnectionParameters = Readonly<Record<string, string | undefined>>;

/** `why` must not quote the string, which holds a password. */
export const invalidString = (why: string): UnderstudyError =>
  new UnderstudyError('SecretUnavailable', `the connection string ${why}`);

/** Parses a URI or keyword/value pairs as libpq does, and node-postgres's two socket forms. Throws UnderstudyError. */
export function parseConnectionString(written: string): ConnectionParameters {
  const text = written.trim();
  if (text.startsWith('/')) {
    const [host, dbname] = text.split(' ');
    return { host, dbname };
  }
  const entries = /^(socket:|[a-z][a-z0-9+.-]*:\/\/)/i.test(text) ? fromUri(text) : fromKeywords(text);
  return Object.fromEntries(entries.filter(([, value]) => value !== ''));
}

type Entry = readonly [string, string];

function fromKeywords(text: string): readonly Entry[] {
  const pairs = [...text.matchAll(/(\w+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|(?!')((?:\\.|[^\s\\])*))\s*/gsy)];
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

/** `URL` cannot do this: it rejects several hosts, and ends a password at # or ?. */
function fromUri(text: string): readonly Entry[] {
  const [, scheme, login = '', authority = '', path = '', query = ''] =
    /^([^:]+):(?:\/\/)?(?:(?![^/@]*\?\w+=)([^/]*)@)?([^/?]*)([^?]*)\??(.*)$/s.exec(text) ?? [];
  const [user, password] = splitAt(login, ':');
  const servers = authority.split(',').map((server) => {
    const [, address, port = ''] = /^\[([^\]]*)\](?::(.*))?$/.exec(server) ?? [];
    return address === undefined ? splitAt(server, ':') : [address, port];
  });
  const more = query.split('&').map((pair) => splitAt(pair, '='));
  const isSocket = scheme === 'socket';
  const entries: readonly Entry[] = [
    ['user', user],
    ['password', password],
    ['host', isSocket ? path : servers.map(([host]) => host).join(',')],
    ['port', servers.map(([, port]) => port).join(',')],
    ['dbname', isSocket ? (more.find(([name]) => name === 'db')?.[1] ?? '') : path.slice(1)],
    ...more,
  ];
  // URL builders write the spaces in `options` as +.
  return entries.map(([name, value]) => [
    name,
    decoded(name === 'options' ? value.replaceAll('+', ' ') : value),
  ]);
}

function splitAt(text: string, separator: string): Entry {
  const at = text.indexOf(separator);
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
}

/** A % that starts no escape stands for itself. */
const decoded = (text: string): string =>
  text.replace(/(?:%[0-9a-f]{2})+/gi, (bytes) => Buffer.from(bytes.replaceAll('%', ''), 'hex').toString());
