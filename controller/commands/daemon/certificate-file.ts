import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { watchFile } from 'node:fs';
import { wholeSecond } from '../../../reconcilers/facts/iso-time.ts';
import type { Validity } from '../../../reconcilers/facts/observation.ts';
import { shellWord } from '../../../reconcilers/facts/shell-word.ts';
import { chainFindings } from '../../../reconcilers/findings/certificate.ts';
import type { Log } from '../../adapters/log/log.ts';
import { textIn } from '../../adapters/secrets/resolve-secret.ts';
import { readablePath } from '../../adapters/secrets/secret-path.ts';
import { certificatesIn, chainOf } from '../../adapters/tls/certificate-chain.ts';
import type { Certificate } from '../../ports/certificate.ts';
import { attempt } from '../../ports/error-code.ts';
import type { FindingSource } from '../../ports/finding-source.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

interface FileTerms {
  /** The option that names the file. */
  readonly option: string;
  /** Hears of what is wrong with a certificate that is served all the same. */
  readonly warn: (detail: string) => void;
  /** How often (ms) to look whether the file has changed. */
  readonly lookMs?: number;
}

export const certificateLog =
  (log: Log) =>
  (detail: string): void =>
    log.write('warn', 'certificate problem', { detail });

/** Why a server cannot use this file, with the command that helps. */
function problemOf(file: string, pem: string): string | undefined {
  const certificate = attempt(() => new X509Certificate(pem));
  const key: KeyObject | undefined = attempt(() => createPrivateKey(pem));
  const join = `Put both into one file: cat tls.crt tls.key >${shellWord(file)}`;
  if (certificate === undefined) return `${file} has no certificate in PEM. ${join}`;
  if (/^-----BEGIN ENCRYPTED PRIVATE KEY|^Proc-Type: 4,ENCRYPTED/m.test(pem))
    return `The private key in ${file} has a passphrase. To remove it, run: openssl pkey -in ${shellWord(file)} -out tls.key`;
  if (key === undefined) return `${file} has no private key in PEM. ${join}`;
  if (certificate.checkPrivateKey(key)) return undefined;
  return `The private key in ${file} belongs to another certificate than the first one there. The server's own certificate must come before those of its authorities.`;
}

function expired(file: string, pem: string): string | undefined {
  const to = Math.min(...chainOf(certificatesIn(pem)).map((one) => one.to));
  if (to > Date.now()) return undefined;
  return `A certificate in ${file} has expired (${wholeSecond(to)}): clients refuse it. Renew it; a new file is read within a minute.`;
}

/** The certificate and its key in a file. A renewed one is used without a restart. Throws UnderstudyError. */
export async function certificateIn(
  file: string,
  { option, warn, lookMs = 60_000 }: FileTerms,
): Promise<Certificate> {
  const pem = await textIn(file, option);
  const problem = problemOf(file, pem);
  if (problem !== undefined) throw new UnderstudyError('BadUsage', `${option}: ${problem}`);
  const checkAge = (text: string): void => {
    const old = expired(file, text);
    if (old !== undefined) warn(`${option}: ${old}`);
  };
  checkAge(pem);
  const renew = async (changed: (pem: string) => void): Promise<void> => {
    const next = await textIn(file, option);
    const fault = problemOf(file, next);
    if (fault !== undefined) {
      warn(`${option}: ${fault} The previous certificate stays in use.`);
      return;
    }
    changed(next);
    checkAge(next);
  };
  const watch: Certificate['watch'] = (changed) => {
    watchFile(readablePath(file), { interval: lookMs, persistent: false }, () => {
      renew(changed).catch((cause: Error) => warn(cause.message));
    });
  };
  return { pem, watch };
}

const rereadMs = 60_000;

interface CertificateFiles {
  readonly httpCertFrom?: string | undefined;
  readonly sentinelCertFrom?: string | undefined;
}

/** Reports a certificate of the controller's own ports that is about to expire. */
export function certificateFindings({
  httpCertFrom,
  sentinelCertFrom,
}: CertificateFiles): Promise<FindingSource[]> {
  const files = Object.entries({ 'the HTTP port': httpCertFrom, 'the Sentinel port': sentinelCertFrom });
  return Promise.all(files.flatMap(([owner, file]) => (file === undefined ? [] : [sourceFor(file, owner)])));
}

async function sourceFor(file: string, owner: string): Promise<FindingSource> {
  let chain: readonly Validity[] = [];
  const read = async (): Promise<void> => {
    // The port logs an unusable file, and keeps the previous certificate.
    const pem = await textIn(file, owner).catch(() => '');
    if (problemOf(file, pem) === undefined) chain = chainOf(certificatesIn(pem));
  };
  await read();
  setInterval(read, rereadMs).unref();
  return () => chainFindings(file, owner, chain, Date.now());
}
