import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

export const repository = join(import.meta.dirname, '../../../..');

/** Imports a module from this checkout or from an unpacked release, so that one extractor serves both. */
export async function importFrom<Module>(root: string, path: string): Promise<Module> {
  return (await import(pathToFileURL(join(root, path)).href)) as Module;
}
