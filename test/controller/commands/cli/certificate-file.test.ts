import assert from 'node:assert/strict';
import { unwatchFile } from 'node:fs';
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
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

/** In one step, or a poll could find the file empty. */
async function replaceFile(pem: string): Promise<void> {
  await writeFile(`${file}.new`, pem);
  await rename(`${file}.new`, file);
}

test('a renewed file is taken, and a broken one reported', async (t) => {
  await replaceFile(one.certificate + one.key);
  const warnings: string[] = [];
  const renewals: string[] = [];
  const { watch } =
    (await certificateIn(file, { option, warn: (detail) => warnings.push(detail), pollMs: 10 })) ??
    assert.fail();
  watch((pem) => renewals.push(pem));
  t.after(() => unwatchFile(file));
  // Repeated, since the watch takes its first look in the background, and misses a change before that.
  const warning = await until('a warning', () => replaceFile(one.certificate).then(() => warnings[0]));
  assert.match(warning, /no private key .*The previous certificate stays in use/);
  await replaceFile(other.certificate + other.key);
  assert.equal(await until('the renewal', async () => renewals[0]), other.certificate + other.key);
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
