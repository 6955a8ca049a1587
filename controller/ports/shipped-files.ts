import { extname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

const isBundled = extname(import.meta.filename) === '.js';
/** The bundle, deploy/dist, is as deep as this folder. No other module may derive a path from its own location. */
const root = join(import.meta.dirname, '../..');

/** Every program that runs as a process of its own. deploy/build.sh bundles each. */
const entryPoints = {
  main: 'controller/main.ts',
  bot: 'controller/commands/demo/bot.ts',
  'writer-process': 'controller/commands/demo/writer-process.ts',
} as const;

/** The absolute path of a file that `files` in package.json ships, given its path in the repository. */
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
