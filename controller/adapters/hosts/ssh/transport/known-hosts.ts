import { createHash, createHmac } from 'node:crypto';
import ssh2 from 'ssh2';
import { remoteText } from '../remote-text.ts';
import type { Unreached } from './ssh-login.ts';

/** A host's key as known_hosts has it: its type (`ssh-ed25519`) and its bytes as they come over the wire. */
interface KnownKey {
  readonly type: string;
  readonly bytes: Buffer;
}

interface KnownLine extends KnownKey {
  /** Such as `@revoked`. Any marker, also an unknown one, means that the line has no plain key. */
  readonly marker: string | undefined;
  readonly patterns: string;
}

export interface HostKeys {
  readonly accepted: readonly KnownKey[];
  /** True if a @cert-authority line matches the host. That is not supported: the host's plain key is needed. */
  readonly hasAuthority: boolean;
}

export type KeyVerdict = 'accepted' | 'revoked' | 'different';

/** Algorithms for a key of known_hosts, best first; RSA with SHA-1 is not among them (RFC 8332). */
const algorithmsOf: Readonly<Record<string, readonly ssh2.ServerHostKeyAlgorithm[]>> = {
  'ssh-ed25519': ['ssh-ed25519'],
  'ecdsa-sha2-nistp256': ['ecdsa-sha2-nistp256'],
  'ecdsa-sha2-nistp384': ['ecdsa-sha2-nistp384'],
  'ecdsa-sha2-nistp521': ['ecdsa-sha2-nistp521'],
  'ssh-rsa': ['rsa-sha2-512', 'rsa-sha2-256'],
};

/**
 * Checks host keys against a known_hosts file (sshd(8)). Supports `[name]:port`, wildcards, negations, hashed
 * names, several keys per host and @revoked. Like OpenSSH, it skips lines that it cannot parse.
 */
export class KnownHosts {
  readonly #lines: readonly KnownLine[];

  constructor(text: string) {
    this.#lines = text.split(/\r?\n/).flatMap((line) => parseLine(line) ?? []);
  }

  keysOf(host: string, port: number): HostKeys {
    const lines = this.#linesOf(host, port);
    const isRevoked = ({ bytes }: KnownKey) => lines.some((line) => isRevocationOf(line, bytes));
    return {
      accepted: lines.filter((line) => line.marker === undefined && !isRevoked(line)),
      hasAuthority: lines.some(({ marker }) => marker === '@cert-authority'),
    };
  }

  judge(host: string, port: number, key: Buffer): KeyVerdict {
    const lines = this.#linesOf(host, port);
    if (lines.some((line) => isRevocationOf(line, key))) return 'revoked';
    return lines.some(({ marker, bytes }) => marker === undefined && bytes.equals(key))
      ? 'accepted'
      : 'different';
  }

  #linesOf(host: string, port: number): readonly KnownLine[] {
    const name = knownHostsName(host, port);
    return this.#lines.filter(({ patterns }) => matches(patterns, name));
  }
}

export function knownHostsName(host: string, port: number): string {
  const name = host.toLowerCase();
  return port === 22 ? name : `[${name}]:${port}`;
}

/** The algorithms to offer, so that a server with several keys shows one that is known. */
export function hostKeyAlgorithms(keys: readonly { readonly type: string }[]): ssh2.ServerHostKeyAlgorithm[] {
  return [...new Set(keys.flatMap(({ type }) => algorithmsOf[type] ?? []))];
}

/** Formats a key's fingerprint as `ssh-keygen -l` does. */
export function fingerprint(key: Buffer): string {
  return `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`;
}

/** Reads the key type from the key's wire format (RFC 4253, 6.6). */
export function keyType(key: Buffer): string {
  const length = key.length >= 4 ? key.readUInt32BE(0) : 0;
  return key.subarray(4, 4 + length).toString('latin1');
}

function parseLine(line: string): KnownLine | undefined {
  const words = line.trim().split(/[ \t]+/);
  if (words[0] === '' || words[0]?.startsWith('#')) return undefined;
  const marker = words[0]?.startsWith('@') ? words.shift() : undefined;
  const [patterns, type, encoded] = words;
  if (patterns === undefined || type === undefined || encoded === undefined) return undefined;
  const parsed = ssh2.utils.parseKey(`${type} ${encoded}`);
  if (parsed instanceof Error) return undefined;
  return { type: parsed.type, bytes: parsed.getPublicSSH(), patterns, marker };
}

function matches(patterns: string, name: string): boolean {
  if (patterns.startsWith('|')) return matchesHash(patterns, name);
  const hits = patterns
    .toLowerCase()
    .split(',')
    .filter((pattern) => matchesGlob(pattern.replace(/^!/, ''), name));
  return hits.length > 0 && !hits.some((pattern) => pattern.startsWith('!'));
}

function matchesGlob(pattern: string, name: string): boolean {
  const glob = pattern.replace(/^\[([^\]]*)\]:22$/, '$1');
  if (!/[*?]/.test(glob)) return glob === name;
  const source = glob
    // Consecutive wildcards are merged, since they would take exponential time.
    .replace(/[^*?]+|[*?]*\*[*?]*/g, (run) =>
      run.includes('*') ? `${run.replaceAll('*', '')}.*` : RegExp.escape(run),
    )
    .replaceAll('?', '.');
  return new RegExp(`^${source}$`).test(name);
}

/** `|1|salt|hash`: HMAC-SHA1 of the name, keyed with the salt, both in base64. */
function matchesHash(field: string, name: string): boolean {
  const [, version, salt, hash, rest] = field.split('|');
  if (version !== '1' || salt === undefined || hash === undefined || rest !== undefined) return false;
  const digest = createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest();
  return digest.equals(Buffer.from(hash, 'base64'));
}

const isRevocationOf = (line: KnownLine, key: Buffer): boolean =>
  line.marker === '@revoked' && line.bytes.equals(key);

const limitMs = 5_000;

/** Fetches the server's host key, without logging in. */
export async function fetchHostKey(host: string, port: number): Promise<Buffer | Unreached> {
  const client = new ssh2.Client();
  return new Promise((resolve) => {
    let detail = 'it closed the connection';
    client.on('error', (error) => {
      detail = remoteText(error.message);
    });
    client.on('close', () => resolve({ state: 'silent', detail: `${host}:${port}: ${detail}` }));
    client.connect({
      host,
      port,
      // Never sent: the connection ends before there is a login.
      username: 'nobody',
      readyTimeout: limitMs,
      hostVerifier: (key: Buffer): boolean => {
        resolve(Buffer.from(key));
        return false;
      },
    });
  });
}
