export interface HeapFigures {
  /** The whole heap after a collection, and the part of it that is not compiled code. */
  readonly liveBytes: number;
  readonly dataBytes: number;
  readonly rssBytes: number;
  readonly descriptors: number;
}

/**
 * A module for `node --require` that writes the figures to `heapFile` at SIGUSR2. It collects twice, since finalizers
 * free more after the first time.
 */
export const heapHook = (heapFile: string): string => `const v8 = require('node:v8');
const fs = require('node:fs');
process.on('SIGUSR2', () => {
  v8.setFlagsFromString('--expose-gc');
  const gc = (globalThis.collect ??= require('node:vm').runInNewContext('gc'));
  gc();
  setTimeout(() => {
    gc();
    const used = (name) => v8.getHeapSpaceStatistics()
      .reduce((sum, space) => sum + (name.test(space.space_name) ? space.space_used_size : 0), 0);
    const figures = {
      liveBytes: used(/./),
      dataBytes: used(/^(old|new|large_object|new_large_object)_space$/),
      rssBytes: process.memoryUsage.rss(),
      descriptors: fs.readdirSync('/proc/self/fd').length,
    };
    fs.writeFileSync('${heapFile}', JSON.stringify(figures) + '\\n');
  }, 200);
});
`;
