import type { KubeObject } from '../kube-access.ts';

const holderAnnotation = 'shard.understudy.dev/holder';
const challengeAnnotation = 'shard.understudy.dev/challenge';

/** The holder of a group that its last shard has let go. A missing annotation does not prove that: `kubectl replace` drops it. */
export const released = '';

/** Which shard may manage a group, as one version of the object records it. */
export interface Claim {
  readonly uid: string;
  readonly version: string;
  readonly holder: string | undefined;
  /** A unique token of a shard that wants the group. The holder cannot renew its claim without removing it. */
  readonly challenge: string | undefined;
}

export type Annotations = Readonly<Record<string, string | null>>;

export function claimOn({ metadata }: KubeObject): Claim {
  const annotations = (metadata.annotations ?? {}) as Readonly<Record<string, string>>;
  return {
    uid: metadata.uid ?? '',
    version: metadata.resourceVersion ?? '',
    holder: annotations[holderAnnotation],
    challenge: annotations[challengeAnnotation],
  };
}

export const isUncontested = (claim: Claim, shard: string): boolean =>
  claim.holder === shard && claim.challenge === undefined;

export const heldBy = (holder: string): Annotations => ({
  [holderAnnotation]: holder,
  [challengeAnnotation]: null,
});

export const challengedWith = (token: string): Annotations => ({ [challengeAnnotation]: token });
