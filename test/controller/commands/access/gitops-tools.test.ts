import assert from 'node:assert/strict';
import { test } from 'node:test';
import { revertingTool, secretOwner } from '../../../../controller/commands/access/cluster/gitops-tools.ts';
import type { SpecEdit } from '../../../../controller/ports/group-access.ts';

const applied = (spec: SpecEdit) => ({
  'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ spec }),
});
const argo = (spec: SpecEdit) => ({
  annotations: { 'argocd.argoproj.io/tracking-id': 'app', ...applied(spec) },
});
const flux = { labels: { 'kustomize.toolkit.fluxcd.io/name': 'apps' } };
const disabled = { annotations: { 'kustomize.toolkit.fluxcd.io/reconcile': 'disabled' } };

const cases: readonly (readonly [string, object, SpecEdit, string?])[] = [
  [
    'nothing undoes an edit of a group that was applied by hand',
    { annotations: applied({ primary: 'a' }) },
    { primary: 'b' },
  ],
  ['Argo CD undoes a switchover', argo({ primary: 'a' }), { primary: 'b' }, 'Argo CD'],
  ['Argo CD keeps a switchover to the primary in Git', argo({ primary: 'b' }), { primary: 'b' }],
  ['Argo CD undoes a pause if Git has the field', argo({ paused: false }), { paused: true }, 'Argo CD'],
  ['Argo CD keeps a pause if Git omits the field', argo({ primary: 'a' }), { paused: true }],
  [
    'Argo CD is recognised by its field manager',
    { managedFields: [{ manager: 'argocd-controller' }] },
    { primary: 'b' },
    'Argo CD',
  ],
  ['Flux undoes a switchover', flux, { primary: 'b' }, 'Flux'],
  ['Flux keeps a pause if Git omits the field', flux, { paused: true }],
  ['Flux undoes nothing while reconciliation is disabled', { ...flux, ...disabled }, { primary: 'b' }],
];

for (const [name, metadata, edit, tool] of cases)
  test(name, () => {
    const object = { metadata: { name: 'pair', ...metadata }, spec: { primary: 'a', paused: false } };
    assert.equal(revertingTool(object, edit), tool);
  });

test('a Secret belongs to the tool or operator that would write it back', () => {
  const owners = [
    [argo({}), 'Argo CD (app)'],
    [{ managedFields: [{ manager: 'argocd-controller' }] }, 'Argo CD'],
    [flux, 'Flux (apps)'],
    [
      { ...flux, ownerReferences: [{ kind: 'ExternalSecret', name: 'x', controller: true }] },
      'The ExternalSecret x',
    ],
    [{ ...flux, annotations: { 'kustomize.toolkit.fluxcd.io/ssa': 'IfNotPresent' } }, undefined],
    [{ managedFields: [{ manager: 'kubectl-create' }] }, undefined],
    [
      {
        labels: { 'app.kubernetes.io/name': 'redis' },
        annotations: { 'helm.sh/hook': 'pre-install,pre-upgrade' },
        managedFields: [{ manager: 'helm-controller' }],
      },
      undefined,
    ],
  ] as const;
  for (const [metadata, owner] of owners)
    assert.equal(secretOwner({ metadata: { name: 'auth', ...metadata } })?.owner, owner);
});
