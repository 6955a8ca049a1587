import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { OwnedObject } from '../../../../../controller/adapters/stores/kubernetes/endpoints/endpoint-objects.ts';
import { patchFor } from '../../../../../controller/adapters/stores/kubernetes/object-patch.ts';
import { live, named, objects } from '../../../../e2e/kubernetes/wanted-objects.ts';

test('an object that is as wanted gets no patch, whatever others add to it and whatever its epoch is', () => {
  const wanted = objects([{ ip: '10.0.0.1', port: 6379 }], { nodes: [node] });
  for (const object of wanted) assert.equal(patchFor(live(object), object), undefined);
  const service = named(wanted, 'g-primary');
  const { metadata, spec } = service.body as { metadata: { labels: object }; spec: object };
  const dressed = live(service, {
    metadata: { ...metadata, labels: { ...metadata.labels, team: 'x' }, annotations: { a: 'b' } },
    spec: { ...spec, type: 'LoadBalancer', clusterIP: '10.96.0.1', selector: {} },
  });
  assert.equal(patchFor(dressed, service), undefined);
  const earlier = objects([{ ip: '10.0.0.1', port: 6379 }], { epoch: 3 });
  assert.equal(patchFor(live(named(earlier, 'g-primary-ipv4')), named(wanted, 'g-primary-ipv4')), undefined);
});

test('every part that somebody changed is repaired', () => {
  const [slice, service] = [
    named(objects([{ ip: '10.0.0.1', port: 6379 }]), 'g-primary-ipv4'),
    named(objects([]), 'g-primary'),
  ];
  const { metadata, spec, endpoints, ports } = { ...service.body, ...slice.body } as Record<string, object>;
  const damaged: readonly (readonly [OwnedObject, object, unknown])[] = [
    [slice, { endpoints: null }, { metadata: annotated, endpoints, ports }],
    [slice, { endpoints: [{ addresses: ['10.0.0.1'], conditions: { ready: false } }] }, undefined],
    [slice, { ports: [{ name: '', port: 6379, protocol: 'TCP' }] }, undefined],
    [slice, { metadata: { ...metadata, annotations: {} } }, undefined],
    [service, { spec: { ...spec, selector: { app: 'x' } } }, { spec: { selector: null } }],
    [service, { spec: { ...spec, ports: [] } }, { spec: { ports: (spec as { ports?: unknown }).ports } }],
    [
      service,
      { metadata: { ...metadata, labels: {} } },
      { metadata: { labels: { 'app.kubernetes.io/managed-by': 'understudy' } } },
    ],
  ];
  for (const [object, damage, patch] of damaged) {
    const found = patchFor(live(object, damage), object);
    assert.notEqual(found, undefined, JSON.stringify(damage));
    if (patch !== undefined) assert.deepEqual(found, patch);
  }
});

test("a node's name and the Service behind it are repaired, too", () => {
  const all = objects([], { nodes: [node] });
  const [slice, service] = [named(all, 'g-nodes-ipv4-6379'), named(all, 'g-nodes')];
  const renamed = live(slice, { endpoints: [{ addresses: [node.ip], hostname: 'ct999' }] });
  const { endpoints, ports } = slice.body;
  assert.deepEqual(patchFor(renamed, slice), { metadata: annotated, endpoints, ports });
  const { spec } = service.body as { spec: object };
  const hiding = live(service, { spec: { ...spec, publishNotReadyAddresses: false } });
  assert.deepEqual(patchFor(hiding, service), { spec: { publishNotReadyAddresses: true } });
});

const node = { hostname: 'ct100', ip: '10.0.0.1', port: 6379 };
const annotated = { annotations: { 'understudy.dev/epoch': '7' } };
