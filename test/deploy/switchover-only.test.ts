import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CelInput, run } from '@bufbuild/cel';
import { parseFailoverGroup } from '../../crd/parse.ts';
import { specSchema } from '../../crd/spec.ts';
import { manifestsIn } from './manifests.ts';

interface Policy {
  readonly variables: readonly { readonly name: string; readonly expression: string }[];
  readonly validations: readonly { readonly expression: string; readonly message: string }[];
}

const folder = 'deploy/kubernetes/switchover-only';
const policy = manifestsIn(`${folder}/policy.yaml`)[0]?.spec as Policy;
const text = `apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata: { name: one, annotations: { understudy.dev/services: 'off' } }
spec:
  primary: a
  nodes: [{ name: a, redis: { host: h1 } }, { name: b, redis: { host: h2 } }]
`;

type Group = { metadata: Record<string, unknown>; spec: Record<string, unknown> };

function group(): Group {
  const parsed = parseFailoverGroup(text, 'one.yaml');
  assert.ok(parsed.ok);
  return JSON.parse(JSON.stringify(parsed.group)) as Group;
}

/** What the API server says to somebody who makes that change; nothing: it is allowed. */
function refusal(change: (group: Group) => void, configures = false): string | undefined {
  const object = group();
  change(object);
  const objects = { object, oldObject: group() } as unknown as Record<string, CelInput>;
  // Who may do what is asked of the server's authorizer, which there is none of here.
  const variables: Record<string, CelInput> = { configures };
  for (const { name, expression } of policy.variables)
    if (name !== 'configures') variables[name] = run(expression, objects) as CelInput;
  const all = { ...objects, variables };
  return policy.validations.find(({ expression }) => run(expression, all) !== true)?.message;
}

const annotate = (name: string) => (one: Group) => {
  one.metadata.annotations = { ...(one.metadata.annotations as object), [`understudy.dev/${name}`]: 'b@1' };
};

test('who may only switch over changes the primary, asks for a failback, and changes nothing else', () => {
  const allowed = [
    (one: Group) => {
      one.spec.primary = 'b';
    },
    annotate('failback'),
  ];
  for (const change of allowed) assert.equal(refusal(change), undefined);
  for (const name of [
    'accept-data-of',
    'confirm-fenced',
    'drain',
    'drill',
    'hold',
    'services',
    'restore',
    'rollout',
    'new-password',
    'not-invented-yet',
  ])
    assert.match(refusal(annotate(name)) ?? '', /annotation/, name);
  const fields = Object.keys(specSchema.shape).filter((name) => name !== 'primary');
  assert.ok(fields.length > 6);
  for (const name of fields) {
    const change = (one: Group) => {
      one.spec[name] = { other: true };
    };
    assert.match(refusal(change) ?? '', /spec\.primary only/, name);
    assert.equal(refusal(change, true), undefined, `${name}, by somebody who may configure`);
  }
});

test('the role cannot create or delete a group, nor configure one', () => {
  const [rule] = manifestsIn(`${folder}/role.yaml`)[0]?.rules ?? [];
  assert.deepEqual(rule?.verbs, ['get', 'list', 'watch', 'patch', 'update']);
});
