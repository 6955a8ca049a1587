// Generates docs/reference from the source. With --check it writes nothing, and fails if a page is stale.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Command } from 'commander';
import { repository } from './extract/source-tree.ts';
import { changesPage } from './pages/changes.ts';
import { commandsPage } from './pages/commands.ts';
import { conditionsPage } from './pages/conditions.ts';
import { jsonPage } from './pages/json.ts';
import { limitsPage } from './pages/limits.ts';
import { metricsPage } from './pages/metrics.ts';
import { specPage } from './pages/spec.ts';

const pages = {
  spec: specPage,
  commands: commandsPage,
  json: jsonPage,
  conditions: conditionsPage,
  metrics: metricsPage,
  limits: limitsPage,
  changes: changesPage,
};
const { check } = new Command().option('--check', 'fail if a page is stale').parse().opts<{ check?: true }>();

for (const [name, render] of Object.entries(pages)) {
  const path = `docs/reference/${name}.md`;
  const file = join(repository, path);
  try {
    const text = await render(repository);
    if (text === (await readFile(file, 'utf8').catch(() => ''))) continue;
    if (check) throw new Error('stale; run npm run generate');
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, text);
    console.log(`${path} written`);
  } catch (error) {
    console.error(`${path}: ${(error as Error).message}`);
    process.exitCode = 1;
  }
}
