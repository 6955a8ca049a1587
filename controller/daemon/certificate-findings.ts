import { X509Certificate } from 'node:crypto';
import type { Validity } from '../../reconcilers/facts/observation.ts';
import { certificateFinding } from '../../reconcilers/findings/certificate.ts';
import type { FindingSource } from '../ports/finding-source.ts';
import { textIn } from './secret-file.ts';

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
  let validity: Validity | undefined;
  const read = async (): Promise<void> => {
    try {
      const { validFrom, validTo } = new X509Certificate(await textIn(file, owner));
      validity = { from: Date.parse(validFrom), to: Date.parse(validTo) };
    } catch {
      // The port logs an unusable file, and keeps the previous certificate.
    }
  };
  await read();
  setInterval(read, rereadMs).unref();
  return () =>
    validity === undefined ? [] : [certificateFinding(file, owner, validity, Date.now()) ?? []].flat();
}
