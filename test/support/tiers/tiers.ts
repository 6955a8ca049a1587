import { globSync } from 'node:fs';
import { matchesGlob } from 'node:path';
import { repository } from '../repository.ts';

/** Each tier is named after the npm script that runs it. */
export const tiers = ['test', 'test:all', 'test:compat', 'test:package'] as const;
export type Tier = (typeof tiers)[number];

/** A pattern names files below test/, without `.test.ts`. */
export const matches = (file: string, pattern: string): boolean =>
  matchesGlob(file.slice('test/'.length, -'.test.ts'.length), pattern);

/** The first match decides; a file that matches none is in `test:all`. */
const rules: readonly (readonly [Tier, string])[] = [
  ['test:compat', 'compat/**'],
  ['test:package', 'e2e/package/**'],
  // These need root, PostgreSQL, openssl or promtool.
  ['test:all', 'controller/adapters/heartbeats/{postgres-*,stalled-database}'],
  ['test:all', 'controller/loop/pass/own-machine'],
  ['test:all', 'controller/adapters/redis/{distant-redis,late-commands,redis-tls}'],
  ['test:all', 'controller/adapters/stores/file/full-disk'],
  ['test:all', 'controller/adapters/stores/kubernetes/{http-version,rotated-authority}'],
  ['test:all', 'controller/adapters/stores/postgres/**'],
  ['test:all', 'controller/adapters/time/stalled-controller'],
  ['test:all', 'controller/serve/telemetry/metrics'],
  // These mostly wait for processes and timeouts.
  [
    'test:all',
    'controller/adapters/{secrets/{client-certificate,password-rotation,saved-password},stores/{file/state-dir,kubernetes/replica}}',
  ],
  // These play hours of simulated time, or one story many times.
  ['test:all', 'reconcilers/{drill/*,facts/members,plan/repeated-actions,primary/{failed,hung}-programs}'],
  [
    'test:all',
    'reconcilers/{report/{downtime/{outage,settling},primary-observation},requests/exclusions,rollout/rollout}',
  ],
  [
    'test:all',
    'reconcilers/{fencing/{fence-{answers,commands},power-on},plan/{hand-over,programs/rehearsals}}',
  ],
  [
    'test:all',
    'reconcilers/{facts/programs/unit-exit,findings/over-time,notices/incident,primary/clean-stop}',
  ],
  ['test:all', 'reconcilers/facts/open-port'],
  ['test:all', 'reconcilers/plan/{forced-resync,redis-starts,settings/config-files}'],
  // `npm test` needs only Redis, no root, and about two minutes on two cores.
  ['test', '{architecture,crd,reconcilers}/**'],
  [
    'test',
    'controller/{loop/{execute,pass,guarded},adapters/{heartbeats,leadership,redis,secrets,stores,time,log},ports,serve/telemetry}/**',
  ],
  ['test', 'controller/serve/{clients,sentinel}/**'],
  ['test', 'properties/convergence'],
  [
    'test',
    'controller/commands/cli/{action-text,edit-group-file,move-verdict,pasted-commands,rendering,wrap}',
  ],
  ['test', 'deploy/launcher'],
  ['test', 'checkers/{excuses,mutation,restarts}/**'],
  ['test', '{docs/reference,support/tiers}/**'],
  ['test', 'controller/adapters/hosts/ssh/{script-reply,shell-quote,unit-show}'],
  // A switchover and a failover on real Redis.
  ['test', 'controller/commands/cli/commands'],
];

function tierOf(file: string): Tier {
  return rules.find(([, pattern]) => matches(file, pattern))?.[0] ?? 'test:all';
}

/** Paths relative to the repository. */
export function filesOf(tier: Tier): string[] {
  return globSync('test/**/*.test.ts', { cwd: repository })
    .filter((file) => tierOf(file) === tier)
    .sort();
}

export const parts = ['simulated', 'real'] as const;
type Part = (typeof parts)[number];

/** Simulated tests have their own clock, so they can run on the CPU time that other jobs leave over. */
const partOf = (file: string): Part =>
  matches(file, '{properties,reconcilers,checkers/{fields,model,simulator}}/**') ? 'simulated' : 'real';

/** .ci/run has the quick files, and .ci/proof the slow ones. */
export const paces = ['quick', 'slow'] as const;
type Pace = (typeof paces)[number];

/** No test that reads the docs belongs here: the gate repeats nothing after a change of prose. */
const slow: readonly string[] = [
  'checkers/{fields/fields,model/model,simulator/{clock-steps,excused-scenarios,fence-pairs,node-scenarios,orderly-scenarios,redis-alone,requests,restore-crashes,setup-scenarios,simulator,write-fence}}',
  'properties/{clock-steps,drain,failover-ready,good-order,notices,ordinary-days,release,reworded-report,skipped-passes,steady-state,views}',
  'checkers/{fields/found,simulator/main}',
  'reconcilers/{primary/hung-programs,report/primary-observation,requests/exclusions,rollout/rollout}',
  'reconcilers/{drill/drill,facts/{members,open-port}}',
  'checkers/simulator/fence-rule',
  'compat/{chart,database,requests,stored/{git,journal,mixed-controllers,older-files,parts,shared-database}}',
  'checkers/{advice/{fences,lived-in,on-redis},crash-points/crash-points}',
  'controller/{commands/{access/postgres-commands,git/{commits-that-move,follower,run-git,sync-programs},demo/traffic/traffic},serve/page/{follower,groups,login,page,proxy,requests},loop/tasks/{lifetime,other-user}}',
  'controller/{adapters/backup/{join-parts,keys,large-values},conformance/postgres,commands/daemon/{file-faults,setting-findings,store-logins,stored-sockets}}',
  'controller/commands/cli/{absent-controller,backup,bug-report,clients-follow,disconnected-clients,dismiss,doctor-backups,drain}',
  'controller/commands/cli/{findings,hold,hung-program,mistaken-start,node-command,preview,rehearse,removed-primary,rollout,rotate-password,usage}',
  'controller/adapters/hosts/agent/{agent-fence,real-agents}',
  'controller/adapters/hosts/local/{append-only-proof,left-behind,local-host,redis-unit}',
  'controller/adapters/hosts/ssh/{distant-host,login-backoff,slow-login,ssh-fence,ssh-session}',
  'controller/{conformance/local-host,adapters/{redis/{distant-redis,late-commands},time/stalled-controller}}',
  'controller/adapters/{backup/{load-queue,schedule,verification},notify/{alertmanager,table-sink,transport}}',
  'controller/adapters/heartbeats/{postgres-idle-pools,postgres-pools,stalled-database}',
  'controller/adapters/stores/{file/state-dir,kubernetes/replica,postgres/{database-pair,slow-database}}',
  'controller/adapters/restore/{crash-matrix,follow-restore,killed,private-store,restore-command,tls}',
  'controller/adapters/stores/{kubernetes/rotated-authority,postgres/{beats,preserved-data,two-controllers}}',
  'deploy/{image,node-script/{address,broken-commands,config-file,copy,gates,install,resume,start-hook,unchanged,watchdog}}',
  'deploy/node-script/{clock-set-back,dormant-fence,last-resort,redis-alone,redis-config,rest,script-text,survey-sentinels}',
  'controller/{adapters/backup/preserved/stored-snapshots,commands/{cli/{answers,controller-view,slow-probe},git/repository}}',
  'controller/adapters/{hosts/ssh/{held-probes,ssh-host},secrets/{client-certificate,password-rotation},stores/file/request-files}',
  'deploy/node-script/{address-commands,await-successor,epochs,forced,full-disk,lease,rehearsal,serve,take-over,timers,units}',
  'deploy/node-script/{container-stops,unclear-containers}',
  'deploy/redis-chart/{exporter,persistence,revision,sizes,values,written-values}',
  'deploy/pods/*',
  'e2e/servers/!(documented-acl)',
  'e2e/clients/models/*',
];

export const patterns: readonly string[] = [...rules.map(([, pattern]) => pattern), ...slow];

const paceOf = (file: string): Pace => (slow.some((pattern) => matches(file, pattern)) ? 'slow' : 'quick');

export interface Selection {
  readonly part?: Part | undefined;
  readonly pace?: Pace | undefined;
  /** Folders below test/. */
  readonly under?: readonly string[] | undefined;
}

export function selectedFiles(tier: Tier, { part, pace, under }: Selection): string[] {
  return filesOf(tier)
    .filter((file) => under?.some((folder) => file.startsWith(`test/${folder}/`)) ?? true)
    .filter((file) => part === undefined || partOf(file) === part)
    .filter((file) => pace === undefined || paceOf(file) === pace);
}

/** The test files that the npm scripts in this shell text run, each as often as it is run. */
export function filesRunBy(commands: string): string[] {
  return [...commands.matchAll(/npm (?:run )?([\w:]+)([\w /-]*)/g)].flatMap(([, name, flags = '']) => {
    const tier = tiers.find((one) => one === name);
    if (tier === undefined) return [];
    return selectedFiles(tier, {
      part: parts.find((part) => flags.includes(`--part ${part}`)),
      pace: paces.find((pace) => flags.includes(`--pace ${pace}`)),
      under: /--under((?: \w\S*)+)/.exec(flags)?.[1]?.trim().split(' '),
    });
  });
}
