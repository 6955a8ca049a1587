import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Certificate } from './tls-authority.ts';

export const dayMs = 86_400_000;

export interface DatedCertificate extends Certificate {
  readonly name: string;
  readonly pem: string;
  /** Its end (ms). */
  readonly to: number;
}

interface Options {
  /** How long (ms) it has left. It has been valid for 300 days. */
  readonly leftMs: number;
  /** Absent: it signs itself. */
  readonly issuer?: DatedCertificate;
  /** It has the key of this one. */
  readonly renews?: DatedCertificate;
}

const config = `[ca]
default_ca = own
[own]
database = index
new_certs_dir = .
rand_serial = yes
default_md = sha256
unique_subject = no
policy = names
[names]
commonName = supplied
[authority]
basicConstraints = critical, CA:TRUE
keyUsage = keyCertSign
[leaf]
subjectAltName = IP:127.0.0.1
`;

const stamp = (time: number): string => new Date(time).toISOString().replace(/[-:T]|\.\d+/g, '');

/** Certificates that end at any time. Only `openssl ca` takes dates. */
export class DatedCertificates {
  readonly #folder: string;
  #count = 0;

  constructor(folder: string) {
    this.#folder = folder;
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'index'), '');
    writeFileSync(join(folder, 'openssl.cnf'), config);
  }

  authority(name: string, options: Options): DatedCertificate {
    return this.#issue('authority', name, options);
  }

  /** For a server on 127.0.0.1, or for a client of that name. */
  leaf(options: Options, name = 'server'): DatedCertificate {
    return this.#issue('leaf', name, options);
  }

  #issue(kind: string, name: string, { leftMs, issuer, renews }: Options): DatedCertificate {
    this.#count += 1;
    const [keyFile, certificateFile] = [`${this.#count}.key`, `${this.#count}.crt`].map((file) =>
      join(this.#folder, file),
    ) as [string, string];
    const openssl = (...args: string[]) =>
      execFileSync('openssl', args, { cwd: this.#folder, stdio: 'pipe' });
    if (renews === undefined) openssl('ecparam', '-genkey', '-noout', '-name', 'prime256v1', '-out', keyFile);
    else copyFileSync(renews.keyFile, keyFile);
    openssl('req', '-new', '-key', keyFile, '-subj', `/CN=${name}`, '-out', 'request');
    const to = Math.ceil((Date.now() + leftMs) / 1000) * 1000;
    openssl(
      ...['ca', '-batch', '-notext', '-config', 'openssl.cnf', '-extensions', kind, '-in', 'request'],
      ...(issuer === undefined ? ['-selfsign'] : ['-cert', issuer.certificateFile]),
      ...['-keyfile', issuer?.keyFile ?? keyFile, '-out', certificateFile],
      ...['-startdate', stamp(Date.now() - 300 * dayMs), '-enddate', stamp(to)],
    );
    return { name, keyFile, certificateFile, to, pem: readFileSync(certificateFile, 'utf8') };
  }
}
