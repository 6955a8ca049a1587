import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { FileSecrets } from '../../../../controller/adapters/secrets/file-secrets.ts';
import { chainOf } from '../../../../controller/adapters/tls/certificate-chain.ts';
import { certificateFindings } from '../../../../controller/commands/daemon/certificate-file.ts';
import type { StoredGroup } from '../../../../controller/ports/store.ts';
import { mostUrgent } from '../../../../reconcilers/findings/certificate.ts';
import {
  type DatedCertificate,
  DatedCertificates,
  dayMs,
} from '../../../support/redis/dated-certificates.ts';
import { until } from '../../../support/redis/until.ts';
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
    const chain = chainOf(joined(presented), joined(trusted));
    assert.equal(mostUrgent(chain, Date.now())?.to, expected.to, name);
  }

  const machine = getCACertificates('default');
  setDefaultCACertificates([renewed.pem]);
  t.after(() => setDefaultCACertificates(machine));
  const secrets = new FileSecrets({ folder, env: {} });
  t.after(() => secrets.close());
  const saved = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const groupWith = (tls?: object) => ({ group: { metadata: {}, spec: { redis: { tls } } } }) as StoredGroup;

  await t.test("a port's bundle is judged by the machine's authorities", async () => {
    const bundle = joined([leaf, ending, crossSigned, unrelated]) + readFileSync(leaf.keyFile, 'utf8');
    const source = certificateFindings({ httpCertFrom: saved('port.pem', bundle) }, secrets);
    const { message } = await until('a finding', async () => source(groupWith())[0]);
    assert.match(message, /"CN=middle".* the HTTP port .* expires at/);
  });

  await t.test('an expired certificate for restores is a warning until it is renewed', async (t) => {
    const file = saved('restore.crt', joined([made.leaf({ ...days(-1), issuer: middle }), middle]));
    const stored = groupWith({ restoreCertFrom: { file }, caFrom: { file: saved('ca.crt', renewed.pem) } });
    const source = certificateFindings({}, secrets);
    const { message, severity } = await until('a finding', async () => source(stored)[0]);
    assert.match(message, /restoreCertFrom\) expired at/);
    assert.equal(severity, 'warning');
    saved('restore.crt', joined([leaf, middle, crossSigned]));
    const now = performance.now.bind(performance);
    t.mock.method(performance, 'now', () => now() + 60_000);
    await until('the finding to end', async () => source(stored).length === 0);
  });
});
