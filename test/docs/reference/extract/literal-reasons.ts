import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

const patterns: readonly RegExp[] = [
  /(?:\breason: |\b(?:refused?|HostFault|UnderstudyError)\(\s*)'([A-Z][a-z]\w+)'/g,
  /\bRedisReason\.([A-Z]\w+)/g,
  // The node script.
  /\brefuse ([A-Z][a-z]+[A-Z]\w+) /g,
];

/** The reasons that commands, adapters and the node script name themselves, outside reconcilers/reasons.ts. */
export function literalReasonsOf(root: string): string[] {
  const text = globSync(['controller/**/*.ts', 'deploy/understudy-node*', 'deploy/node/**'], { cwd: root })
    .map((path) => join(root, path))
    .filter((file) => statSync(file).isFile())
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n');
  return patterns.flatMap((pattern) => [...text.matchAll(pattern)].flatMap((match) => match[1] ?? []));
}
