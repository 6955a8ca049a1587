import { registerHooks } from 'node:module';
import { type Mutation, mutate } from './mutate.ts';

/** Mutates the modules that this thread imports from now on. */
export function loadMutated(mutation: Mutation): void {
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      return url.endsWith('.ts') ? { ...loaded, source: mutate(String(loaded.source), mutation) } : loaded;
    },
  });
}
