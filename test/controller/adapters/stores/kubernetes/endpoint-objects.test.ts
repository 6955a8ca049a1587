import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  belongsTo,
  epochOn,
  isPublishable,
  serviceNames,
} from '../../../../../controller/adapters/stores/kubernetes/endpoints/endpoint-objects.ts';
import { live, named, objects } from '../../../../e2e/kubernetes/wanted-objects.ts';

test('the primary is one endpoint behind a Service without selector, owned by the group', () => {
  const all = objects([{ ip: '10.0.0.1', port: 7000 }]);
  const owned = {
    namespace: 'prod',
    ownerReferences: [
      {
        apiVersion: 'understudy.dev/v1alpha1',
        kind: 'FailoverGroup',
        name: 'g',
        uid: 'u-1',
        controller: true,
        blockOwnerDeletion: true,
      },
    ],
  };
  const managed = { 'app.kubernetes.io/managed-by': 'understudy' };
  assert.deepEqual(named(all, 'g-primary').body, {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'g-primary', ...owned, labels: managed },
    spec: { ports: [{ name: 'redis', port: 6379, protocol: 'TCP', targetPort: 6379 }] },
  });
  assert.deepEqual(named(all, 'g-primary-ipv4').body, {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      name: 'g-primary-ipv4',
      ...owned,
      labels: {
        ...managed,
        'kubernetes.io/service-name': 'g-primary',
        'endpointslice.kubernetes.io/managed-by': 'understudy.dev',
      },
      annotations: { 'understudy.dev/epoch': '7' },
    },
    addressType: 'IPv4',
    endpoints: [{ addresses: ['10.0.0.1'], conditions: { ready: true } }],
    ports: [{ name: 'redis', port: 7000, protocol: 'TCP' }],
  });
});

test('replicas have a slice for each family and port, and a group without primary leads nowhere', () => {
  const all = objects([], {
    replicas: [
      { ip: '10.0.0.3', port: 6379 },
      { ip: '10.0.0.2', port: 6379 },
      { ip: '10.0.0.4', port: 7000 },
      { ip: 'fd00::1', port: 6379 },
    ],
  });
  const names = all.map(({ name }) => name);
  assert.deepEqual(names, [
    'g-primary-ipv4',
    'g-replicas-ipv4-6379',
    'g-replicas-ipv4-7000',
    'g-replicas-ipv6-6379',
    'g-primary',
    'g-replicas',
    'g-nodes',
  ]);
  const { endpoints } = named(all, 'g-replicas-ipv4-6379').body as { endpoints: { addresses: string[] }[] };
  assert.deepEqual(
    endpoints.map(({ addresses }) => addresses[0]),
    ['10.0.0.2', '10.0.0.3'],
  );
  assert.deepEqual(named(all, 'g-primary-ipv4').body.endpoints, []);
});

test('DNS knows every node by its own name: a headless Service, its endpoints always ready', () => {
  const all = objects([{ ip: '10.0.0.1', port: 6379 }], {
    nodes: [
      { hostname: 'ct101', ip: '10.0.0.2', port: 6379 },
      { hostname: 'ct100', ip: '10.0.0.1', port: 6379 },
      { hostname: 'ct100', ip: 'fd00::1', port: 6379 },
      // A second Redis on the machine of ct100.
      { hostname: 'ct102', ip: '10.0.0.1', port: 7000 },
    ],
  });
  assert.deepEqual(named(all, 'g-nodes').body.spec, {
    clusterIP: 'None',
    publishNotReadyAddresses: true,
    ports: [{ name: 'redis', port: 6379, protocol: 'TCP', targetPort: 6379 }],
  });
  const ready = { conditions: { ready: true } };
  const endpoints: Readonly<Record<string, unknown>> = {
    'g-nodes-ipv4-6379': [
      { addresses: ['10.0.0.1'], hostname: 'ct100', ...ready },
      { addresses: ['10.0.0.2'], hostname: 'ct101', ...ready },
    ],
    'g-nodes-ipv4-7000': [{ addresses: ['10.0.0.1'], hostname: 'ct102', ...ready }],
    'g-nodes-ipv6-6379': [{ addresses: ['fd00::1'], hostname: 'ct100', ...ready }],
  };
  for (const [name, wanted] of Object.entries(endpoints))
    assert.deepEqual(named(all, name).body.endpoints, wanted);
  assert.equal(all.filter(({ name }) => name.startsWith('g-nodes-')).length, 3);
});

test('whose an object is, and under which epoch it was written', () => {
  const slice = live(named(objects([]), 'g-primary-ipv4'));
  assert.equal(belongsTo(slice, 'u-1'), true);
  assert.equal(belongsTo(slice, 'u-2'), false);
  assert.equal(belongsTo({ metadata: { name: 'g-primary' } }, 'u-1'), false);
  const lent = { name: 'x', ownerReferences: [{ uid: 'u-1', controller: false }] };
  assert.equal(belongsTo({ metadata: lent }, 'u-1'), false);
  assert.equal(epochOn(slice), 7);
  for (const text of ['', '-1', '7x', '1e3'])
    assert.equal(
      epochOn({ metadata: { name: 'x', annotations: { 'understudy.dev/epoch': text } } }),
      undefined,
    );
});

test('addresses that mean another machine in a pod are not published', () => {
  for (const ip of ['127.0.0.1', '127.8.8.8', '0.0.0.0', '169.254.1.1', '::1', '::', 'fe80::1', 'ff02::1'])
    assert.equal(isPublishable(ip), false, ip);
  for (const ip of ['10.0.0.1', '192.168.1.1', '12.7.0.1', 'fd00::1', '2001:db8::1'])
    assert.equal(isPublishable(ip), true, ip);
});

test('names of Services are DNS labels, the same every time, and no two groups share one', () => {
  assert.deepEqual(serviceNames('quantshift'), {
    primary: 'quantshift-primary',
    replicas: 'quantshift-replicas',
    nodes: 'quantshift-nodes',
    shortened: false,
  });
  const longest = `a${'b'.repeat(53)}`;
  assert.equal(serviceNames(longest).shortened, false);
  const groups = [
    'a',
    'a-primary',
    'a-replicas',
    'a-nodes',
    '1st',
    'x.y',
    'x-y',
    `${longest}b`,
    `${longest}c`,
    '0'.repeat(253),
  ];
  const all = groups.flatMap((group) => {
    const { primary, replicas, nodes } = serviceNames(group);
    return [primary, replicas, nodes];
  });
  assert.equal(new Set(all).size, all.length);
  for (const name of all) assert.match(name, /^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/);
  assert.match(serviceNames('1st').primary, /^fg-1st-[0-9a-f]{8}-primary$/);
});
