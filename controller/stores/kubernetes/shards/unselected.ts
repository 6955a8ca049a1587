import { commandLine } from '../../../../reconcilers/facts/shell-word.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { unconnectedStatus } from '../../../../reconcilers/report/unconnected.ts';
import { groupsPath, readGroupObject } from '../group-object.ts';
import type { KubeAccess, KubeObject } from '../kube-access.ts';
import { retryOnConflict } from '../retry-on-conflict.ts';
import { toStored } from '../stored-status.ts';
import { released } from './claim.ts';

const attempts = 3;

/** Ends `Ready` on a released group that no shard has taken. Conditional, so it never overwrites a new holder. Rejects with ApiFault. */
export async function reportUnselected(access: Pick<KubeAccess, 'call'>, key: string): Promise<void> {
  const [namespace = '', name = ''] = key.split('/');
  const message = `No running shard selects this group, so there is no failover. Check its labels: ${commandLine(['kubectl', '-n', namespace, 'get', 'failovergroup', name, '--show-labels'])}`;
  await retryOnConflict(attempts, async () => {
    // The controller may list groups, but not get one.
    const { items } = await access.call<{ readonly items: readonly KubeObject[] }>({
      method: 'GET',
      path: groupsPath(namespace),
      query: { fieldSelector: `metadata.name=${name}` },
    });
    const [object] = items;
    if (object === undefined) return;
    const { claim, status, statusProblem, generation, lastValidSpec } = readGroupObject(object);
    // Writing back a status that was only partly understood would lose the rest.
    if (claim.holder !== released || statusProblem !== undefined) return;
    const told = unconnectedStatus(
      status,
      { reason: Reason.NoShard, message },
      { generation, now: Date.now() },
    );
    const body = { ...object, status: toStored(told, lastValidSpec) };
    await access.call({ method: 'PUT', path: `${groupsPath(namespace)}/${name}/status`, body });
  });
}
