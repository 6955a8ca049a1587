import assert from 'node:assert/strict';
import {
  type Address,
  type OwnedObject,
  ownedObjects,
  type Published,
  serviceNames,
} from '../../../controller/adapters/stores/kubernetes/endpoints/endpoint-objects.ts';
import type { KubeObject } from '../../../controller/adapters/stores/kubernetes/kube-access.ts';

const owner = { name: 'g', namespace: 'prod', uid: 'u-1' };

/** The objects of the group `g`. */
export function objects(
  primary: readonly Address[],
  { replicas = [], nodes = [], epoch = 7 }: Partial<Pick<Published, 'replicas' | 'nodes' | 'epoch'>> = {},
): readonly OwnedObject[] {
  const published = { owner, names: serviceNames('g'), epoch, primary, replicas, nodes };
  return ownedObjects(published, 'discovery.k8s.io/v1');
}

export function named(all: readonly OwnedObject[], name: string): OwnedObject {
  const found = all.find((object) => object.name === name);
  assert.ok(found !== undefined, `there is no ${name} among ${all.map((one) => one.name).join(', ')}`);
  return found;
}

/** As the server gives it back: with what it adds. */
export function live(object: OwnedObject, change: object = {}): KubeObject {
  return { ...structuredClone(object.body), ...change } as unknown as KubeObject;
}
