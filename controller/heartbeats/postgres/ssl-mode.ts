import { readFile } from 'node:fs/promises';
import { type ConnectionOptions, checkServerIdentity } from 'node:tls';
import { codeOf } from '../../ports/error-code.ts';
import { type ConnectionParameters, invalidString } from './connection-string.ts';

/** `ssl=…` is JDBC's and node-postgres's spelling. */
const sslAliases: Readonly<Record<string, string>> = {
  true: 'require',
  1: 'verify-full',
  0: 'disable',
  false: 'disable',
};

/** The mode that the string or the environment asks for. A string that names a certificate never falls back to plain text. */
export function requestedSslMode(parameters: ConnectionParameters): string | undefined {
  const { sslmode, ssl, sslrootcert, sslcert, sslnegotiation } = parameters;
  if (sslmode !== undefined) return sslmode;
  if (ssl !== undefined) return sslAliases[ssl] ?? ssl;
  if (sslrootcert === 'system') return 'verify-full';
  const impliesTls = (sslrootcert ?? sslcert) !== undefined || sslnegotiation === 'direct';
  return process.env.PGSSLMODE || (impliesTls ? 'require' : undefined);
}

/** The TLS options to try in turn, as libpq does; false is plain text. Throws UnderstudyError. */
export async function tlsAttempts(
  parameters: ConnectionParameters,
  host: string,
): Promise<readonly (ConnectionOptions | false)[]> {
  const mode = requestedSslMode(parameters) ?? 'prefer';
  if (mode === 'disable' || host.startsWith('/')) return [false];
  const ca =
    parameters.sslrootcert === 'system' ? undefined : await pem(parameters, 'sslrootcert', 'root.crt');
  const files = {
    ca,
    crl: await pem(parameters, 'sslcrl', 'root.crl'),
    cert: await pem(parameters, 'sslcert', 'postgresql.crt'),
    key: await pem(parameters, 'sslkey', 'postgresql.key'),
    passphrase: parameters.sslpassword,
  };
  const full: ConnectionOptions = {
    ...files,
    checkServerIdentity: (_address, certificate) => checkServerIdentity(host, certificate),
  };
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
      return [ca === undefined ? full : anyName];
    case 'verify-full':
      return [full];
    default:
      throw invalidString(
        'has an unknown sslmode. Use disable, allow, prefer, require, verify-ca or verify-full.',
      );
  }
}

async function pem(
  parameters: ConnectionParameters,
  keyword: string,
  defaultName: string,
): Promise<string | undefined> {
  const named = parameters[keyword] ?? process.env[`PG${keyword.toUpperCase()}`];
  try {
    return await readFile(named ?? `${process.env.HOME ?? ''}/.postgresql/${defaultName}`, 'utf8');
  } catch (cause) {
    if (named === undefined) return undefined;
    throw invalidString(`names an ${keyword} file that cannot be read (${codeOf(cause)}).`);
  }
}
