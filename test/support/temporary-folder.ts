import { mkdtempSync, rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** An empty folder that is removed after the test. */
export function temporaryFolder(t: Pick<TestContext, 'after'>, prefix = 'understudy-test-'): string {
  const folder = mkdtempSync(join(tmpdir(), prefix));
  const whole = { recursive: true, force: true };
  // A program that a later hook stops may still write there, and a hook that fails would skip the later ones.
  t.after(() => rm(folder, whole).catch(() => process.once('exit', () => rmSync(folder, whole))));
  return folder;
}
