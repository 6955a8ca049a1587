import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { latestRelease } from '../support/releases.ts';

const folder = join(import.meta.dirname, 'releases');

/** The releases that record.ts has recorded. */
export const releases: readonly string[] = readdirSync(folder);

/** The name of the latest release's recording. CI checks this one, and the gate checks the others. */
export const latestRecording: string =
  releases.find((release) => latestRelease.startsWith(release)) ??
  assert.fail(`${latestRelease} has no recording`);

export const releaseFile = (release: string, ...path: readonly string[]): string =>
  join(folder, release, ...path);

/** The releases whose recording has this file or folder. Earlier ones predate its format. */
export const releasesWith = (...path: readonly string[]): string[] =>
  releases.filter((release) => existsSync(releaseFile(release, ...path)));
