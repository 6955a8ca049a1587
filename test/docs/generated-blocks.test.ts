import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { analysisRows } from './analysis-rows.ts';
import { exclusionTable } from './exclusion-table.ts';
import { blockNames, withGeneratedBlocks } from './generated-blocks.ts';
import { handOverDiagram } from './hand-over-diagram.ts';
import { read, root } from './pages.ts';

const writersByPage: Record<string, Record<string, () => string>> = {
  'docs/design/failover.md': { analysis: analysisRows },
  'docs/reference/concurrent-work.md': { exclusions: exclusionTable },
  'docs/reference/handover.md': { 'hand-over': handOverDiagram },
};

for (const [page, writers] of Object.entries(writersByPage))
  test(`the generated blocks of ${page} match the code (UPDATE_DOCS=1 rewrites them)`, () => {
    const text = read(page);
    const current = withGeneratedBlocks(text, writers);
    if (process.env.UPDATE_DOCS === '1') writeFileSync(join(root, page), current);
    else assert.equal(text, current);
    assert.deepEqual(blockNames(text), Object.keys(writers));
  });
