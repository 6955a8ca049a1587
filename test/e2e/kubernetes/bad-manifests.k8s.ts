import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { parse } from 'yaml';
import { ApiFault } from '../../../controller/adapters/stores/kubernetes/api-fault.ts';
import { readGroupObject } from '../../../controller/adapters/stores/kubernetes/group-object.ts';
import { KubeAccess, type KubeObject } from '../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { validateFailoverGroup } from '../../../crd/parse.ts';
import type { Status } from '../../../crd/status.ts';
import { goodGroup } from '../../crd/bad-groups.ts';
import { until } from '../../support/redis/until.ts';
import { ApiServer } from './api-server.ts';
import { ClusterController } from './cluster-controller.ts';
import { type Spoiled, spoiledGroups } from './spoiled-groups.ts';

const patience = { timeoutMs: 60_000, everyMs: 200 };

let server: ApiServer;
let access: KubeAccess;
before(async () => {
  server = await ApiServer.start();
  await server.applyCrd();
  access = KubeAccess.from(server.kubeconfig);
});
after(() => server.stop());

/** What became of a document: the server refused it with a message, or accepted it and it was parsed as valid or not. */
type Fate =
  | { readonly kind: 'refused'; readonly fault: ApiFault }
  | { readonly kind: 'reported' | 'good'; readonly object: KubeObject };

/** The server drops fields that it does not know, and these rows have no other fault. */
const unknownFields = [
  'metadata with an unknown field',
  'an unknown field at the top',
  'a misspelt field of spec',
  'a field far from any',
  'a misspelt field of Redis',
  'a misspelt source',
  'a field of another name',
];

/** The server's message names no field: the frame is wrong, or too large to be read at all. */
const withoutField = new Map([
  ['another version', /API version in the data .* does not match/],
  ['no version', /'apiVersion' is missing|API version in the data \(\) does not match/],
  ['no kind', /'Kind' is missing/],
  ['four megabytes', /Request entity too large/],
]);

/** Where the server is stricter than the parser: YAML of a file may say `yes` and 1.5, and annotations may be large. */
const refusedByServerAlone = [
  /^spec\.redis\.config\.\w+ is a (fraction|yes)$/,
  /^annotations of 300 kB$/,
  // 1.20 built with a Go newer than its own takes an empty text for null; built with its own it does not.
  /^spec\.(nodes\.0\.fence\.(confirm\.)?command\.\d|redis\.config\.\w+) is an empty text$/,
];

/** Under a name of its own, unless the name is what is wrong. */
function renamed({ document }: Spoiled, name: string): object {
  const parsed = validateFailoverGroup(document);
  const isNameBad = !parsed.ok && parsed.problems.some(({ path }) => /^metadata(\.name)?$/.test(path));
  return isNameBad ? document : { ...document, metadata: { ...(document.metadata as object), name } };
}

async function fateOf(spoiled: Spoiled, path: string, name: string): Promise<Fate> {
  try {
    const object = await access.call({ method: 'POST', path, body: renamed(spoiled, name) });
    return { kind: readGroupObject(object).document.ok ? 'good' : 'reported', object };
  } catch (cause) {
    assert.ok(cause instanceof ApiFault);
    return { kind: 'refused', fault: cause };
  }
}

/** 4xx, and it names one of the fields that the parser finds fault with. */
function assertReported({ what, document }: Spoiled, { code, message }: ApiFault): void {
  const frame = withoutField.get(what);
  if (frame !== undefined) {
    assert.match(message, frame, what);
    return;
  }
  assert.equal(code, 'Invalid', `${what}: ${message}`);
  const parsed = validateFailoverGroup(document);
  const fields = parsed.ok ? [] : parsed.problems.map(({ path }) => /([\w-]+)\W*$/.exec(path)?.[1] ?? path);
  // A rule in CEL speaks of the object or the list that the field is in. Kubernetes 1.36 goes on with the rule's message.
  const isRule = /Invalid value: ("(object|array)"|[a-z])/.test(message);
  const named = fields.flatMap((field) => (/^\d+$/.test(field) || isRule ? ['spec', field] : [field]));
  assert.ok(
    named.some((field) => message.includes(field)),
    `${what}: ${named} is not in: ${message}`,
  );
}

/** Fields that are null are dropped by the server, as if they were not there. */
function assertMended({ what, document }: Spoiled, object: KubeObject): void {
  if (unknownFields.includes(what)) return;
  const [read, without] = [readGroupObject(object).document, validateFailoverGroup(withoutNulls(document))];
  assert.ok(read.ok && without.ok, `${what}: taken by both`);
  assert.deepEqual(read.group.spec, without.group.spec, what);
}

function withoutNulls(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value, (_key, child: unknown) => (child === null ? undefined : child)));
}

test('hundreds of bad manifests: each is refused by the server with its place, or told of in its Ready condition', async (context) => {
  const namespace = await server.createNamespace();
  const collection = `/apis/understudy.dev/v1alpha1/namespaces/${namespace}/failovergroups`;
  const controller = new ClusterController({
    kubeconfig: server.kubeconfig,
    namespace,
    leaseNamespace: namespace,
    identity: 'bad',
  });
  context.after(() => controller.kill());
  await controller.leads();
  const bad = spoiledGroups().filter(({ document }) => !validateFailoverGroup(document).ok);
  assert.ok(bad.length >= 200, `${bad.length}`);
  const fates = { refused: 0, reported: 0, mended: 0 };
  const reported: { what: string; path: string }[] = [];
  for (const [index, spoiled] of bad.entries()) {
    const name = `bad-${index}`;
    const fate = await fateOf(spoiled, collection, name);
    if (fate.kind === 'refused') {
      fates.refused += 1;
      assertReported(spoiled, fate.fault);
    } else if (fate.kind === 'reported') {
      fates.reported += 1;
      reported.push({ what: spoiled.what, path: `${collection}/${name}` });
    } else {
      fates.mended += 1;
      assertMended(spoiled, fate.object);
      await access.call({ method: 'DELETE', path: `${collection}/${name}` });
    }
  }
  context.diagnostic(JSON.stringify({ tried: bad.length, ...fates }));
  for (const { what, path } of reported)
    await until(
      `Ready tells what is wrong: ${what}`,
      async () => {
        const object = await access.call({ method: 'GET', path });
        const { conditions = [] } = (object.status ?? {}) as Status;
        const reported = conditions.find(({ type }) => type === 'Ready');
        return (
          reported?.status === 'False' &&
          reported.reason === 'SpecInvalid' &&
          /spec|metadata/.test(reported.message)
        );
      },
      patience,
    );
  assert.ok(fates.refused > 0);
  assert.equal((await controller.stop()).code, 0);
});

test('what the parser takes the server takes and means the same by it, but for what is named here', async () => {
  const namespace = await server.createNamespace();
  const collection = `/apis/understudy.dev/v1alpha1/namespaces/${namespace}/failovergroups`;
  for (const [index, spoiled] of spoiledGroups().entries()) {
    const parsed = validateFailoverGroup(spoiled.document);
    if (!parsed.ok) continue;
    const fate = await fateOf(spoiled, collection, `good-${index}`);
    if (fate.kind === 'refused') {
      const isNamed = refusedByServerAlone.some((pattern) => pattern.test(spoiled.what));
      assert.ok(isNamed, `${spoiled.what}: ${fate.fault.message}`);
      continue;
    }
    const read = readGroupObject(fate.object).document;
    assert.ok(read.ok, spoiled.what);
    assert.deepEqual(read.group.spec, parsed.group.spec, spoiled.what);
  }
});

test('the server takes a fence agent, and refuses the same names and values as the parser', async () => {
  const namespace = await server.createNamespace();
  const collection = `/apis/understudy.dev/v1alpha1/namespaces/${namespace}/failovergroups`;
  const secret = { secret: { name: 'pve', key: 'password' } };
  const agent = {
    name: 'fence_pve',
    parameters: { ip: '[fd00::1]', plug: 100 },
    parametersFrom: { password: secret },
  };
  const fences: readonly (readonly [object, RegExp])[] = [
    [{ agent }, /^good$/],
    [{ timeoutSeconds: 5 }, /needs agent, or ssh/],
    [{ agent, powerOn: ['on'] }, /beside it/],
    [{ agent: { name: 'fence_dummy' } }, /cannot confirm/],
    [{ agent: { ...agent, parameters: { password: 'x' } } }, /belongs in parametersFrom/],
    [{ agent: { ...agent, parameters: { plug: '1 -x' } } }, /parameters\.plug/],
    [{ agent: { ...agent, parametersFrom: { password_script: secret } } }, /not allowed/],
    [{ agent: { ...agent, parametersFrom: { ip: secret } } }, /not both/],
  ];
  for (const [index, [fence, expected]] of fences.entries()) {
    const document = parse(goodGroup);
    document.spec.nodes[0].fence = fence;
    const fate = await fateOf({ what: 'a fence', document }, collection, `fence-${index}`);
    assert.match(fate.kind === 'refused' ? fate.fault.message : fate.kind, expected);
  }
});
