/**
 * Recognizes an earlier Redis password that a rollback has brought back. Helm, Argo CD and Flux restore whole
 * revisions, so nobody has chosen that password. A rotation to it would open a leak again, and lock out the clients.
 */
import { isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import type { StoredGroup } from '../../../ports/store.ts';
import type { KubeObject } from './kube-access.ts';

/** Each list has the newest first. */
export interface PasswordHistory {
  /** The current password, and those before it. */
  readonly passwords: readonly string[];
  /** The Secrets that they came from, as NAME/KEY. */
  readonly sources: readonly string[];
  /** Those of the passwords that the nodes have stopped accepting. */
  readonly revoked: readonly string[];
}

export interface OfferedPassword {
  readonly password: string;
  readonly secret: KubeObject;
  readonly key: string;
}

export const sourceOf = ({ secret, key }: OfferedPassword): string => `${secret.metadata.name}/${key}`;

/** Whether status shows that every node has the current password, and no previous one. */
export const hasRevokedFormer = ({ group, status }: StoredGroup): boolean =>
  !group.spec.paused && status.passwordRotation === undefined && isTrue(status, 'Ready');

export function isRolledBack(
  offered: OfferedPassword,
  { passwords, sources, revoked }: PasswordHistory,
): boolean {
  const { password, secret } = offered;
  if (!passwords.slice(1).includes(password)) return false;
  // A Secret that the group has never named is somebody's choice.
  if (!sources.includes(sourceOf(offered))) return false;
  // While the nodes still accept the password, its return undoes a rotation, and clients may depend on that.
  const isRevoked = revoked.includes(password);
  if (sources[0] !== sourceOf(offered)) return isRevoked;
  // A Secret that outlives its release, as the Redis chart's, has no password in the values that could be undone.
  const isKept = secret.metadata.annotations?.['helm.sh/resource-policy'] === 'keep';
  return (isRevoked || isKept) && isWrittenByDeployment(offered);
}

interface FieldManager {
  readonly manager?: string;
  readonly fieldsV1?: { readonly 'f:data'?: object; readonly 'f:stringData'?: object };
}

/** Whether Helm, Argo CD or Flux has written the key, and nobody else. */
function isWrittenByDeployment({ secret, key }: OfferedPassword): boolean {
  const managers = ((secret.metadata.managedFields ?? []) as readonly FieldManager[]).filter(
    ({ fieldsV1 }) => `f:${key}` in (fieldsV1?.['f:data'] ?? fieldsV1?.['f:stringData'] ?? {}),
  );
  return (
    managers.length > 0 &&
    managers.every(({ manager = '' }) => /^(helm|argocd-|kustomize-controller)/.test(manager))
  );
}
