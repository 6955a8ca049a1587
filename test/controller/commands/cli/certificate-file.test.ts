import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import {
  certificateFindings,
  certificateIn,
} from '../../../../controller/commands/daemon/certificate-file.ts';
import type { StoredGroup } from '../../../../controller/ports/store.ts';
import { TlsAuthority } from '../../../support/redis/tls-authority.ts';
import { until } from '../../../support/redis/until.ts';

let authority: TlsAuthority;
let folder: string;
let file: string;
let one: { certificate: string; key: string };
let other: typeof one;

async function issued(): Promise<typeof one> {
  const { certificateFile, keyFile } = await authority.issue('IP:127.0.0.1');
  return { certificate: await readFile(certificateFile, 'utf8'), key: await readFile(keyFile, 'utf8') };
}

before(async () => {
  authority = await TlsAuthority.create();
  folder = await mkdtemp(join(tmpdir(), 'understudy-certificate-'));
  file = join(folder, 'tls.pem');
  [one, other] = [await issued(), await issued()];
});
after(async () => {
  await authority.remove();
  await rm(folder, { recursive: true });
});

const option = '--sentinel-cert-from';
const silent = { option, warn: (detail: string) => assert.fail(detail) };

test('certificate and key may come in any order', async () => {
  for (const pem of [one.certificate + one.key, one.key + one.certificate]) {
    await writeFile(file, pem);
    assert.equal((await certificateIn(file, silent))?.pem, pem);
  }
});

test('a file that cannot be used is refused with the reason', async () => {
  await assert.rejects(certificateIn(join(folder, 'none'), silent), /none cannot be read \(ENOENT\)/);
  for (const [pem, reason] of [
    [one.certificate, /no private key in PEM\. .*cat tls\.crt tls\.key >/],
    [one.key, /no certificate in PEM\. .*cat tls\.crt tls\.key >/],
    [one.certificate + other.key, /belongs to another certificate/],
    [
      '-----BEGIN ENCRYPTED PRIVATE KEY-----\n'.replace(/^/, one.certificate),
      /passphrase\. .*a copy without one/,
    ],
  ] as const) {
    await writeFile(file, pem);
    await assert.rejects(certificateIn(file, silent), reason);
  }
});

test('a renewed file is taken, and a broken one reported', async () => {
  await writeFile(file, one.certificate + one.key);
  const warned = Promise.withResolvers<string>();
  const renewed = Promise.withResolvers<string>();
  const { watch } =
    (await certificateIn(file, { option, warn: warned.resolve, pollMs: 10 })) ?? assert.fail();
  watch(renewed.resolve);
  // Polling a file keeps no process alive.
  const alive = setInterval(() => undefined, 1_000);
  await writeFile(file, one.certificate);
  assert.match(await warned.promise, /no private key .*The previous certificate stays in use/);
  await writeFile(file, other.certificate + other.key);
  assert.equal(await renewed.promise, other.certificate + other.key);
  clearInterval(alive);
});

test('a certificate near its end becomes a finding', async (t) => {
  await writeFile(file, one.key + one.certificate);
  const source = certificateFindings({ sentinelCertFrom: file }, { read: () => assert.fail() });
  const stored = { group: { spec: { redis: {} } } } as StoredGroup;
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + 47 * 3_600_000 });
  assert.match((await until('a finding', async () => source(stored)[0])).message, /Sentinel port expires/);
  t.mock.timers.reset();
  assert.deepEqual(source(stored), []);
});
