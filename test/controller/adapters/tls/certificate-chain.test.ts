import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { certificatesIn, chainOf } from '../../../../controller/adapters/tls/certificate-chain.ts';
import { certificateFindings } from '../../../../controller/commands/daemon/certificate-file.ts';
import type { StoredGroup } from '../../../../controller/ports/store.ts';
import { mostUrgent } from '../../../../reconcilers/findings/certificate.ts';
import {
  type DatedCertificate,
  DatedCertificates,
  dayMs,
} from '../../../support/redis/dated-certificates.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const days = (count: number) => ({ leftMs: count * dayMs });
const joined = (all: readonly DatedCertificate[]): string => all.map(({ pem }) => pem).join('');

test('only the certificates that a client would use count, and the first to end among them', async (t) => {
  const folder = temporaryFolder(t);
  const made = new DatedCertificates(folder);
  const old = made.authority('root', days(2));
  const renewed = made.authority('root', { ...days(900), renews: old });
  const namesake = made.authority('root', days(901));
  const unrelated = made.authority('other', days(-1));
  const crossSigned = made.authority('root', { ...days(-2), renews: old, issuer: unrelated });
  const middle = made.authority('middle', { ...days(500), issuer: old });
  const ending = made.authority('middle', { ...days(3), issuer: old, renews: middle });
  const leaf = made.leaf({ ...days(90), issuer: middle });
  const own = made.leaf(days(4));
  const cases = [
    ['the trusted authority', [leaf, middle], [old], old],
    ['an intermediate', [leaf, ending], [renewed], ending],
    ['the earlier of two', [leaf, ending], [old], old],
    ['an unrelated authority in the bundle', [leaf, middle], [unrelated, renewed], leaf],
    ['an authority before its renewal', [leaf, middle], [old, renewed], leaf],
    ['an authority after its renewal', [leaf, middle], [renewed, old], leaf],
    ['a successor with another key', [leaf, middle], [namesake, old], old],
    ['an old root that only the server sends', [leaf, middle, old], [renewed], leaf],
    ['a cross-signature that is not needed', [leaf, middle, crossSigned], [renewed, unrelated], leaf],
    ['a trusted intermediate before a presented one', [leaf, middle], [ending, renewed], ending],
    ['a self-signed certificate', [own], [own, unrelated], own],
  ] as const;
  for (const [name, presented, trusted, expected] of cases) {
    const chain = chainOf(certificatesIn(joined(presented)), certificatesIn(joined(trusted)));
    assert.equal(mostUrgent(chain, Date.now())?.to, expected.to, name);
  }

  const httpCertFrom = join(folder, 'port.pem');
  writeFileSync(httpCertFrom, joined([leaf, ending, unrelated]) + readFileSync(leaf.keyFile, 'utf8'));
  const [source] = await certificateFindings({ httpCertFrom });
  assert.match(source?.({} as StoredGroup)[0]?.message ?? '', /"CN=middle".* the HTTP port .* expires at/);
});
