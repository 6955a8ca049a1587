/**
 * Finds a server that would start as a replica again after a failover has promoted it. It would then copy the old
 * primary, without the resync guard, and lose every write since.
 */
import { hasStartedAsPrimary } from '../facts/replication/replica-start.ts';
import { type LoadedConfig, rewriteHazard } from '../plan/settings/config-rewrite.ts';
import type { Finding } from '../reasons.ts';

/** What Redis's port shows of how a server was started. It shows neither the command line nor the file. */
export interface StartView {
  readonly config: LoadedConfig;
  /** Absent for a primary. */
  readonly replicaOf?: { readonly host: string; readonly port: number };
  /** How many commands since its start could have changed its role. */
  readonly roleCommands: number;
  readonly processId: number;
  readonly dataFolder: string;
}

/** Only the first processes of a container have a PID as low as this. */
const maxContainerPid = 20;

/** Returns why the controller cannot count on saving the server's role, if there is a sign of that. */
function whyUnsaved({ config, processId, dataFolder }: StartView): string | undefined {
  const { file } = config;
  if (file === undefined) return 'It has no config file in which to save another role';
  if (rewriteHazard({ loaded: config, declared: undefined }) !== undefined)
    return `It has modules or ACL users, so the controller does not save another role in ${file}`;
  if (processId <= maxContainerPid && !file.startsWith(`${dataFolder}/`))
    return `Its config file ${file} is outside its data folder, where a container usually cannot save another role`;
  return undefined;
}

export function fixedReplicaRole(name: string, start: StartView): Finding | undefined {
  const { replicaOf, roleCommands } = start;
  const startedAsPrimary = hasStartedAsPrimary(replicaOf === undefined ? 'primary' : 'replica', roleCommands);
  const why = whyUnsaved(start);
  if (startedAsPrimary || why === undefined) return undefined;
  const fact =
    roleCommands === 0
      ? `Redis on ${name} was started with replicaof.`
      : `Redis on ${name} has been given other roles, so it may have been started with replicaof.`;
  const restart = `${roleCommands === 0 ? 'Restart' : 'If so, restart'} it without replicaof`;
  const step =
    replicaOf === undefined
      ? `${restart}.`
      : `${restart}, and then send it: REPLICAOF ${replicaOf.host} ${replicaOf.port}`;
  const message = `${fact} ${why}, so a restart as the primary would replace its data with an older copy. ${step}`;
  return { reason: 'starts-as-replica', message };
}
