import { globSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';

/** Each tier is named after the npm script that runs it. */
export const tiers = ['test', 'test:all', 'test:compat', 'test:package'] as const;
export type Tier = (typeof tiers)[number];

/** Patterns below test/, without `.test.ts`. The first match decides; a file that matches none is in `test:all`. */
const rules: readonly (readonly [Tier, string])[] = [
  ['test:compat', 'compat/**'],
  ['test:package', 'e2e/package/**'],
  // These need root, PostgreSQL, openssl or promtool.
  ['test:all', 'controller/heartbeats/postgres-*'],
  ['test:all', 'controller/loop/own-machine'],
  ['test:all', 'controller/redis/{distant-redis,late-orders,redis-tls}'],
  ['test:all', 'controller/serve/sentinel/server'],
  ['test:all', 'controller/stores/file/full-disk'],
  ['test:all', 'controller/stores/kubernetes/{http-version,rotated-authority}'],
  ['test:all', 'controller/stores/postgres/**'],
  ['test:all', 'controller/telemetry/metrics'],
  // `npm test` needs only Redis, no root, and about three minutes on two cores.
  ['test', '{architecture,crd,reconcilers}/**'],
  ['test', 'controller/{execute,heartbeats,leadership,loop,ports,redis,secrets,stores,telemetry,time}/**'],
  ['test', 'controller/serve/{clients,sentinel}/**'],
  ['test', 'properties/{convergence,steady-state,switchover}'],
  ['test', 'controller/cli/{action-text,edit-group-file,move-verdict,pasted-commands,rendering,wrap}'],
  ['test', 'deploy/launcher'],
  ['test', 'checkers/{excuses,mutation,restarts}/**'],
  ['test', '{docs/reference,support/tiers}/**'],
  ['test', 'controller/hosts/ssh/{script-reply,shell-quote,unit-show}'],
  // A switchover and a failover on real Redis.
  ['test', 'controller/cli/commands'],
];

function tierOf(file: string): Tier {
  const name = file.slice('test/'.length, -'.test.ts'.length);
  return rules.find(([, pattern]) => matchesGlob(name, pattern))?.[0] ?? 'test:all';
}

export const repository: string = join(import.meta.dirname, '../../..');

/** Paths relative to the repository. */
export function filesOf(tier: Tier): string[] {
  return globSync('test/**/*.test.ts', { cwd: repository })
    .filter((file) => tierOf(file) === tier)
    .sort();
}

export const parts = ['simulated', 'real'] as const;
export type Part = (typeof parts)[number];

/** Simulated tests have their own clock, so they can run on the CPU time that other jobs leave over. */
export const partOf = (file: string): Part =>
  matchesGlob(file, 'test/{properties,checkers/{fields,model,simulator}}/**') ? 'simulated' : 'real';
