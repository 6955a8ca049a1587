import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shippedFile } from '../../controller/ports/shipped-files.ts';

export interface StartupResult {
  readonly ok: boolean;
  readonly runs: number;
  readonly nodeMs: number;
  readonly versionMs: number;
  readonly ratio: number;
}

const highestRatio = 3;

function elapsedMs(command: string, ...args: readonly string[]): number {
  const start = performance.now();
  // Only PATH: NODE_EXTRA_CA_CERTS and the like slow down both sides, which would flatter the ratio.
  execFileSync(command, args, { env: { PATH: process.env.PATH } });
  return performance.now() - start;
}

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;

/** Median times of `understudy --version`, in the package's layout, and of `node -e 0`, run in turns. */
export function benchStartup(runs: number): StartupResult {
  execFileSync('sh', [shippedFile('deploy/build.sh')]);
  const folder = mkdtempSync(join(tmpdir(), 'understudy-startup-'));
  try {
    for (const name of ['deploy', 'package.json'])
      cpSync(shippedFile(name), join(folder, name), { recursive: true });
    symlinkSync(shippedFile('node_modules'), join(folder, 'node_modules'));
    const samples = Array.from({ length: runs }, () => ({
      node: elapsedMs(process.execPath, '-e', '0'),
      version: elapsedMs(join(folder, 'deploy/understudy'), '--version'),
    }));
    const nodeMs = Math.round(median(samples.map(({ node }) => node)));
    const versionMs = Math.round(median(samples.map(({ version }) => version)));
    const ratio = Number((versionMs / nodeMs).toFixed(2));
    return { ok: ratio <= highestRatio, runs, nodeMs, versionMs, ratio };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
