import { basename, join, relative } from 'node:path';
import { parse } from 'yaml';
import { filesIn } from './file-lists.ts';
import { type Build, manifest, releaseDate, run, source, write } from './project.ts';

/** Reserved by RFC 2606, so that an unconfigured installation never runs somebody else's image. */
export const placeholderImage = 'registry.invalid/understudy';

function resourcesOf(folder: string): string[] {
  const { resources }: { resources: string[] } = parse(source(`${folder}/kustomization.yaml`));
  return resources.map((name) => source(`${folder}/${name}`));
}

/** Writes install.yaml: the cluster overlay as one file, with its Namespace first. */
export function installManifest({ out, image }: Build): string {
  const file = join(out, 'install.yaml');
  const text = ['deploy/kubernetes/overlays/cluster', 'deploy/kubernetes/base']
    .flatMap(resourcesOf)
    .join('---\n');
  write(file, text.replace(placeholderImage, `${image}:${manifest.version}`));
  return file;
}

/**
 * Packs both Helm charts. The first keeps its released name; the second's suffix avoids a clash with the npm tarball.
 */
export function helmCharts(build: Build): string[] {
  return [
    chartArchive('understudy', 'understudy', build),
    chartArchive('understudy-redis', 'understudy-redis-chart', build),
  ];
}

/** A chart is a plain tarball, so building it needs no Helm. */
function chartArchive(name: string, fileName: string, { out, scratch, image }: Build): string {
  const chart = `deploy/helm/${name}`;
  const file = join(out, `${fileName}-${manifest.version}.tgz`);
  for (const path of filesIn('charts').filter((one) => one.startsWith(`${chart}/`))) {
    const text =
      basename(path) === 'values.yaml' ? source(path).replace(placeholderImage, image) : source(path);
    write(join(scratch, name, relative(chart, path)), text);
  }
  const reproducible = [
    '--sort=name',
    '--owner=0',
    '--group=0',
    '--mode=u=rwX,go=rX',
    `--mtime=${releaseDate().toISOString()}`,
  ];
  run('tar', [...reproducible, '-czf', file, '-C', scratch, name]);
  return file;
}
