import { join } from 'node:path';
import { architectures, type Dependency, libraries, nodeRuntime } from './dependencies.ts';
import { type Build, manifest, releaseDate, write } from './project.ts';

function component({ name, path, version, license, integrity }: Dependency): object {
  const digest = /^sha512-(.*)/.exec(integrity ?? '')?.[1];
  return {
    type: 'library',
    'bom-ref': path,
    name,
    version,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
    licenses: license === undefined ? [] : [{ expression: license }],
    hashes:
      digest === undefined
        ? []
        : [{ alg: 'SHA-512', content: Buffer.from(digest, 'base64').toString('hex') }],
  };
}

/**
 * Writes the software bill of materials (CycloneDX), from the same list of libraries that fills the Debian packages.
 */
export function sbom({ out }: Build): string {
  const { name, version, description, license } = manifest;
  // Scanners know Node by its CPE, not by the npm package that carries it.
  const runtimes = architectures.map(nodeRuntime).map((node) => ({
    ...component(node),
    type: 'platform',
    cpe: `cpe:2.3:a:nodejs:node.js:${node.version}:*:*:*:*:*:*:*`,
  }));
  const document = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: {
      timestamp: releaseDate().toISOString(),
      component: { type: 'application', name, version, description, licenses: [{ expression: license }] },
    },
    components: [...runtimes, ...libraries().map(component)],
  };
  const file = join(out, `understudy-${version}.sbom.cdx.json`);
  write(file, `${JSON.stringify(document, null, 2)}\n`);
  return file;
}
