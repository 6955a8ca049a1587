import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse, stringify } from 'yaml';
import { customResourceDefinition } from './custom-resource-definition.ts';
import { jsonSchema } from './json-schema.ts';

type Generated = readonly [file: string, text: string];

const inRepository = (path: string): string => fileURLToPath(new URL(`../${path}`, import.meta.url));
const notice = (source: string): string => `Generated from ${source} by \`npm run generate\`. Do not edit.`;

export const crdFile = inRepository('crd/failovergroups.understudy.dev.yaml');

/** A second copy for kustomize, which reads no files outside its own folder. */
export const deployedCrdFile = inRepository('deploy/kubernetes/base/failovergroups.understudy.dev.yaml');

export function crdYaml(): string {
  // kubectl and Helm read YAML 1.1, in which an unquoted `on` is a boolean.
  const options = { lineWidth: 0, aliasDuplicateObjects: false, compat: 'yaml-1.1' };
  return `# ${notice('crd/*.ts')}\n${stringify(customResourceDefinition(), options)}`;
}

const read = (path: string): string => readFileSync(inRepository(`deploy/kubernetes/${path}`), 'utf8');
const chartValues = 'deploy/helm/understudy/values.yaml';
const copy = (path: string): string => `# ${notice(`deploy/kubernetes/${path}`)}\n${read(path)}`;

/**
 * Copies the manifests into the Helm chart: templates cannot read values.yaml or outside files, and Flux
 * drops symlinks.
 */
function chartManifests(crd: string): Generated[] {
  const { resources }: { resources: string[] } = parse(read('base/kustomization.yaml'));
  const separateFiles = ['failovergroups.understudy.dev.yaml', 'user-roles.yaml', 'deployment.yaml'];
  const others = resources.filter((name) => !separateFiles.includes(name));
  return Object.entries({
    crd,
    values: `# ${notice(chartValues)}\n${stringify(parse(readFileSync(inRepository(chartValues), 'utf8')))}`,
    'user-roles': copy('base/user-roles.yaml'),
    deployment: copy('base/deployment.yaml'),
    base: others.map((name) => copy(`base/${name}`)).join('---\n'),
    'cluster-role': copy('overlays/cluster/controller-role.yaml'),
    'namespace-role': copy('overlays/namespace/controller-role.yaml'),
  }).map(([name, text]) => [inRepository(`deploy/helm/understudy/generated/${name}.yaml`), text]);
}

/** The pods' scripts for the kustomize example. Its manifests need Helm: see test/deploy/redis-chart/example.ts. */
function podScripts(): Generated[] {
  const [source, example] = ['deploy/helm/understudy-redis/files', 'deploy/kubernetes/statefulset'];
  const names = globSync('*.sh', { cwd: inRepository(source) }).sort();
  const kustomization = `# Redis in a StatefulSet: see docs/statefulset.md. The host names in group.yaml repeat the namespace.
# \`npm run generate\` writes this folder from deploy/helm/understudy-redis.
# The scripts are exact copies of those in its files/ folder, so they carry no such notice. Edit them there.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: redis
resources:
  - redis.yaml
  - group.yaml
configMapGenerator:
  - name: redis-hooks
    files: [${names.join(', ')}]
    options:
      annotations:
        # Flux would take the scripts' variables for its own.
        kustomize.toolkit.fluxcd.io/substitute: disabled
        # A pod that a rollout has not reached still mounts the scripts that it began with.
        kustomize.toolkit.fluxcd.io/prune: disabled
        argocd.argoproj.io/sync-options: Prune=false
        argocd.argoproj.io/compare-options: IgnoreExtraneous
`;
  return [
    [inRepository(`${example}/kustomization.yaml`), kustomization],
    ...names.map(
      (name): Generated => [
        inRepository(`${example}/${name}`),
        readFileSync(inRepository(`${source}/${name}`), 'utf8'),
      ],
    ),
  ];
}

function generatedFiles(): Generated[] {
  const crd = crdYaml();
  const schema = { $comment: notice('crd/*.ts'), ...jsonSchema() };
  return [
    [crdFile, crd],
    [deployedCrdFile, crd],
    [inRepository('deploy/schema/failovergroup.json'), `${JSON.stringify(schema, undefined, 2)}\n`],
    ...chartManifests(crd),
    ...podScripts(),
  ];
}

/** `npm run generate`: writes the CRD, the JSON Schema and the copied manifests. `--check` only reports stale files. */
function main(args: readonly string[]): number {
  const check = args[0] === '--check';
  if (args.length > (check ? 1 : 0)) {
    process.stderr.write('usage: generate.ts [--check]\n');
    return 2;
  }
  let code = 0;
  for (const [file, wanted] of generatedFiles()) {
    if (existsSync(file) && readFileSync(file, 'utf8') === wanted) continue;
    const name = relative(process.cwd(), file);
    if (check) {
      process.stderr.write(`${name} is stale: run npm run generate\n`);
      code = 1;
      continue;
    }
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, wanted);
    process.stdout.write(`${name} written\n`);
  }
  return code;
}

if (import.meta.main) process.exitCode = main(process.argv.slice(2));
