import assert from 'node:assert/strict';
import { test } from 'node:test';
import { domainOfSearchPath } from '../../../../../controller/adapters/stores/kubernetes/cluster-domain.ts';

test("the cluster's domain is read from a pod's search path, and from no other", () => {
  const domainIn = (search: string) =>
    domainOfSearchPath(`nameserver 10.96.0.10\n${search}\noptions ndots:5\n`);
  assert.equal(domainIn('search shop.svc.corp.example svc.corp.example corp.example lan'), 'corp.example');
  assert.equal(domainIn('search shop.svc.cluster.local. svc.cluster.local. cluster.local.'), 'cluster.local');
  for (const search of ['', 'search svc.example.org example.org', '# search a.svc.local svc.local local'])
    assert.equal(domainIn(search), undefined);
});
