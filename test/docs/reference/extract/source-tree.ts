import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

export const repository = join(import.meta.dirname, '../../../..');

/** Where a source file or folder is in this checkout or in an unpacked release. Until 0.3.0, `controller` had no layers. */
export function sourceIn(root: string, path: string): string {
  if (existsSync(join(root, 'controller/adapters'))) return join(root, path);
  return join(
    root,
    path.replace(/^controller\/(?:adapters|commands|loop\/connect|serve(?=\/telemetry))\//, 'controller/'),
  );
}

/** Imports a module from this checkout or from an unpacked release, so that one extractor serves both. */
export async function importFrom<Module>(root: string, path: string): Promise<Module> {
  return (await import(pathToFileURL(sourceIn(root, path)).href)) as Module;
}
