import { watchFile } from 'node:fs';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { Validity } from '../../../reconcilers/facts/observation.ts';
import { shellWord } from '../../../reconcilers/facts/shell-word.ts';
import { chainFindings } from '../../../reconcilers/findings/certificate.ts';
import type { Finding } from '../../../reconcilers/reasons.ts';
import type { Log } from '../../adapters/log/log.ts';
import { textIn } from '../../adapters/secrets/resolve-secret.ts';
import { readablePath } from '../../adapters/secrets/secret-path.ts';
import { chainOf } from '../../adapters/tls/certificate-chain.ts';
import { keyPairProblem } from '../../adapters/tls/key-pair.ts';
import type { Certificate } from '../../ports/certificate.ts';
import type { FindingSource } from '../../ports/finding-source.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

interface FileOptions {
  /** The CLI option that names the file, for messages. */
  readonly option: string;
  /** Called when a changed file cannot be used. */
  readonly warn: (detail: string) => void;
  readonly pollMs?: number;
}

export const certificateLog =
  (log: Log) =>
  (detail: string): void =>
    log.write('warn', 'certificate problem', { detail });

async function usablePem(file: string, option: string): Promise<string> {
  const pem = await textIn(file, option);
  const both = { pem, name: file, file };
  const problem = keyPairProblem(
    both,
    both,
    `Put both into one file: cat tls.crt tls.key >${shellWord(file)}`,
  );
  if (problem !== undefined) throw new UnderstudyError('BadUsage', `${option}: ${problem}`);
  return pem;
}

/**
 * Reads a TLS certificate and key if a file is named, and watches it, so that a renewal needs no restart.
 * Throws UnderstudyError.
 */
export async function certificateIn(
  file: string | undefined,
  { option, warn, pollMs = 60_000 }: FileOptions,
): Promise<Certificate | undefined> {
  if (file === undefined) return undefined;
  const pem = await usablePem(file, option);
  const watch: Certificate['watch'] = (changed) => {
    watchFile(readablePath(file), { interval: pollMs, persistent: false }, () => {
      usablePem(file, option)
        .then(changed)
        .catch(({ message }: Error) => warn(`${message} The previous certificate stays in use.`));
    });
  };
  return { pem, watch };
}

const rereadMs = 60_000;
const evictAfterMs = 600_000;

interface CertificateFiles {
  readonly httpCertFrom?: string | undefined;
  readonly sentinelCertFrom?: string | undefined;
}

/** Resolves with a certificate and the authorities that its clients trust, in PEM. */
type ReadPem = () => Promise<readonly [certificates: string, authorities?: string | undefined]>;

/**
 * Reports a certificate that the controller presents, on its ports, to Redis or in a restore, and that is
 * about to expire.
 */
export function certificateFindings(
  files: CertificateFiles,
  secrets: Pick<SecretsPort, 'read'>,
): FindingSource {
  const ports = { 'the HTTP port': files.httpCertFrom, 'the Sentinel port': files.sentinelCertFrom };
  const chainAt = chainCache();
  const ofPort = (owner: string, file: string): Finding[] => {
    const chain = chainAt(file, async () => [await usablePem(file, owner)]);
    return chainFindings(file, owner, chain, Date.now());
  };
  const ofField = (
    { spec, metadata }: FailoverGroup,
    key: 'clientCertFrom' | 'restoreCertFrom',
    owner: string,
  ): Finding[] => {
    const { [key]: source, caFrom } = spec.redis.tls ?? {};
    if (source === undefined) return [];
    const [field, { namespace }] = [`spec.redis.tls.${key}`, metadata];
    const chain = chainAt(JSON.stringify([namespace, source, caFrom]), async () => [
      (await secrets.read(source, { field, namespace })).current.reveal(),
      caFrom && (await secrets.read(caFrom, { field: 'spec.redis.tls.caFrom', namespace })).current.reveal(),
    ]);
    return chainFindings(field, `${owner} (${field})`, chain, Date.now());
  };
  return ({ group }) => [
    ...Object.entries(ports).flatMap(([owner, file]) => (file === undefined ? [] : ofPort(owner, file))),
    ...ofField(group, 'clientCertFrom', 'the connections to Redis'),
    // No client depends on this certificate, so the group stays Ready.
    ...ofField(group, 'restoreCertFrom', 'full restores').map(
      (one): Finding => ({ ...one, severity: 'warning' }),
    ),
  ];
}

/** Returns the last chain that could be read under an ID, and reads it again in the background when it is due. */
function chainCache(): (id: string, read: ReadPem) => readonly Validity[] {
  const cache = new Map<string, { dueAt: number; text?: string; chain: readonly Validity[] }>();
  return (id, read) => {
    const now = performance.now();
    const entry = cache.get(id) ?? { dueAt: now, chain: [] };
    if (now < entry.dueAt) return entry.chain;
    entry.dueAt = now + rereadMs;
    cache.set(id, entry);
    for (const [other, { dueAt }] of cache) if (now > dueAt + evictAfterMs) cache.delete(other);
    read()
      .then((pem) => {
        // Parse only after a change, because parsing the system's CA certificates blocks the thread.
        if (pem.join() !== entry.text) entry.chain = chainOf(...pem);
        entry.text = pem.join();
      })
      .catch(() => undefined);
    return entry.chain;
  };
}
