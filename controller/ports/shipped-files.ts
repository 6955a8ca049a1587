import { extname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

const isBundled = extname(import.meta.filename) === '.js';
/**
 * The package root, two levels up from here and from the bundle (deploy/dist). No other module may use its
 * own location.
 */
const root = join(import.meta.dirname, '../..');

/** Every program that runs as a process of its own. deploy/build.sh bundles each. */
export const entryPoints = {
  main: 'controller/main.ts',
  bot: 'controller/commands/demo/bot.ts',
  'writer-process': 'controller/commands/demo/writer-process.ts',
} as const;

/** The absolute path of a file that deploy/release/file-lists.ts ships, given its path in the repository. */
export function shippedFile(...path: readonly string[]): string {
  return join(root, ...path);
}

/** The JSON Schema of a group's file. A URL, because an editor's modeline ends at the first space of a path. */
export function groupSchemaUrl(): URL {
  return pathToFileURL(shippedFile('deploy/schema/failovergroup.json'));
}

/** The absolute path to pass to Node to start that program. */
export function entryPoint(name: keyof typeof entryPoints): string {
  return shippedFile(isBundled ? `deploy/dist/${name}.js` : entryPoints[name]);
}
