import { operatorCommand } from '../../../../../reconcilers/facts/operator-command.ts';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';
import { usesDatabase } from '../../../access/database/choose-database.ts';
import { type Change, type SetupFlags, thisMachine } from '../changes.ts';
import { checkFenceAgents } from '../fence-agents.ts';
import type { GitPlan } from '../git/git-plan.ts';
import { putFile } from '../local-files.ts';
import type { DraftedGroup } from '../new-group.ts';
import { programsOf } from '../node-changes.ts';
import { serviceChanges } from '../service.ts';
import { type ServiceGroup, serviceDatabase, serviceGroups } from '../service-group.ts';
import { type Machines, machinesOf } from './machines.ts';
import { checkMoveIn, forgetDatabaseHere, moveIn, moveOut, retireService, storeDraft } from './move-group.ts';
import { awaitControllers, nodeServiceChanges } from './node-services.ts';
import { fetchChanges, filesToFetch, shareChanges } from './secret-copies.ts';

/** The steps of a setup that depend on where the group is stored (a file or the database), now and afterwards. */
export interface StorePlan {
  /** Secrets that come from the nodes, in base64, and the steps that save them. */
  readonly fetched: ReadonlyMap<string, string>;
  readonly fetch: readonly Change[];
  /** Stores a new group. */
  readonly draft: readonly Change[];
  /** Where the group is stored while the nodes are being installed, and after the setup. */
  readonly during: ServiceGroup;
  readonly after: ServiceGroup;
  /** Plans to move the group to its store and start its controllers. `earlier` says what the preceding steps change. */
  services(earlier: { readonly hasNewSecrets: boolean; readonly hasNewRecord: boolean }): Promise<Change[]>;
  /** Waits until all of the group's controllers run. */
  settle(): Promise<void>;
}

/** Plans the steps without applying any. Throws UnderstudyError. */
export async function storePlan(
  { found, logins, configure }: GitPlan,
  flags: SetupFlags,
): Promise<StorePlan> {
  const reconfigured = configure.map(({ on }) => on);
  const machines = await machinesOf(found.group, logins);
  const others = (await serviceGroups(flags)).filter(
    ({ group }) => group.metadata.name !== found.group.metadata.name,
  );
  const fetched =
    found.database === undefined ? new Map<string, string>() : await filesToFetch(found.group, machines);
  const database = flags.fileMode === true ? undefined : serviceDatabase(flags);
  await checkFenceAgents(found.group.spec, database === undefined ? [machines.own] : machines.nodes, fetched);
  const context = { found, machines, others, flags, reconfigured };
  const plan = database === undefined ? filePlan(context) : await databasePlan(context, database);
  return { ...plan, fetched, fetch: fetchChanges(machines, fetched) };
}

interface Context {
  readonly found: DraftedGroup;
  readonly machines: Machines;
  readonly others: readonly ServiceGroup[];
  readonly flags: SetupFlags;
  /** The machines whose service gets new options. */
  readonly reconfigured: readonly string[];
}

type Plan = Omit<StorePlan, 'fetched' | 'fetch'>;

function draftChange(
  { draft, group }: DraftedGroup,
  summary: string,
  apply: (draft: string) => Promise<void>,
): Change[] {
  if (draft === undefined) return [];
  const details = draft.split('\n').filter((line) => /^ *[^ #]/.test(line));
  const programs = programsOf(group);
  const brief = [summary, `programs: ${programs.join(', ') || 'none'}`];
  return [{ on: thisMachine, summary, details, brief, apply: () => apply(draft) }];
}

function filePlan({ found, machines, others, reconfigured }: Context): Plan {
  const { file, group, database, stateDir } = found;
  if (others.some((other) => other.database !== undefined))
    throw new UnderstudyError(
      'NotSupported',
      'The database has other groups, and the service uses either files or a database. Nothing was changed. Remove them first: understudy teardown --group NAME',
    );
  return {
    draft: draftChange(found, `Write ${file}`, (draft) => putFile(file, draft, 0o644)),
    during: found,
    after: { file, group, stateDir },
    services: async ({ hasNewSecrets }) => {
      const leftover = usesDatabase() ? [forgetDatabaseHere(machines.own)] : [];
      const leaving = database && { ...found, database, hasOthers: false };
      const move = leaving ? await moveOut(leaving, machines) : leftover;
      return [...move, ...(await serviceChanges(hasNewSecrets || move.length + reconfigured.length > 0))];
    },
    settle: async () => undefined,
  };
}

async function databasePlan(
  { found, machines, others, flags, reconfigured }: Context,
  database: string,
): Promise<Plan> {
  const { file, group, stateDir } = found;
  const { own, nodes } = machines;
  const isMoving = found.database === undefined && found.draft === undefined;
  if (isMoving && usesDatabase())
    throw new UnderstudyError(
      'BadUsage',
      `This machine uses a database, so it ignores ${file}. Delete that file after you have run: ${operatorCommand({}, 'apply', '--file', file)}`,
    );
  if (found.database === undefined) await checkMoveIn(found, database, others);
  const after = { file, group, database, stateDir };
  const during = isMoving ? found : after;
  const services = await nodeServiceChanges(nodes, database, isMoving ? own : undefined, reconfigured);
  return {
    during,
    after,
    draft: draftChange(found, 'Store the group in the database', (draft) => storeDraft(draft, database)),
    services: async ({ hasNewSecrets, hasNewRecord }) => [
      ...(await shareChanges(machines, during, hasNewSecrets || hasNewRecord)),
      ...(isMoving ? [moveIn(found, database, flags.stateDir)] : []),
      ...(isMoving && !nodes.includes(own) ? [retireService()] : []),
      ...services,
    ],
    settle: () => awaitControllers(database, group.metadata.name, nodes),
  };
}
