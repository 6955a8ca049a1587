/** Renders the manifests of deploy/kubernetes/statefulset from the chart. crd/generate.ts copies the scripts. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Document, parseAllDocuments, visit } from 'yaml';
import { repository } from '../../support/repository.ts';
import { helm, redisChart } from './helm.ts';

export const example = join(repository, 'deploy/kubernetes/statefulset');
const notice =
  '# Generated from deploy/helm/understudy-redis by `npm run generate`. Edit a copy, or use patches.\n';

const omitted: ReadonlySet<string> = new Set([
  // The example's selector has no instance, and that of an installed StatefulSet cannot change.
  'app.kubernetes.io/instance',
  // Kustomize sets it.
  'namespace',
]);

function textOf(document: Document): string {
  visit(document, { Pair: (_, { key }) => (omitted.has(String(key)) ? visit.REMOVE : undefined) });
  return document.toString({ lineWidth: 0, directives: false }).replace(/^# Source: .*\n/m, '');
}

export function exampleFiles(): Record<string, string> {
  const rendered = helm(['template', 'redis', redisChart, '-n', 'redis'], { existingSecret: 'redis-auth' });
  // Kustomize puts a hash of its own into the name of the scripts' ConfigMap.
  const documents = parseAllDocuments(rendered.replace(/\bredis-hooks-\w+/g, 'redis-hooks'));
  const fileOf = (...kinds: readonly string[]): string =>
    notice +
    kinds.flatMap((kind) => documents.filter((one) => one.get('kind') === kind).map(textOf)).join('---\n');
  return {
    'redis.yaml': fileOf('Service', 'PodDisruptionBudget', 'StatefulSet'),
    'group.yaml': fileOf('FailoverGroup'),
  };
}

if (import.meta.main)
  for (const [name, text] of Object.entries(exampleFiles())) writeFileSync(join(example, name), text);
