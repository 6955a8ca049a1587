/**
 * The parts of @kubernetes/client-node that are used. Its generated APIs and models take 50 MB of memory, so
 * they are never loaded, and the Debian package and the image leave them out. Import only types from the
 * library's own entry point.
 */
import { registerHooks } from 'node:module';

/** config.js imports the index of all generated code for two names. It gets only the modules that define them. */
const hooks = registerHooks({
  resolve(specifier, context, next) {
    const { parentURL = '' } = context;
    if (specifier !== './gen/index.js' || !parentURL.endsWith('/@kubernetes/client-node/dist/config.js'))
      return next(specifier, context);
    const index = ['gen/configuration.js', 'gen/servers.js']
      .map((path) => `export * from ${JSON.stringify(new URL(path, parentURL))};`)
      .join('');
    return { url: `data:text/javascript,${encodeURIComponent(index)}`, shortCircuit: true };
  },
});
export const { KubeConfig } = await import('@kubernetes/client-node/dist/config.js');
export type KubeConfig = InstanceType<typeof KubeConfig>;
hooks.deregister();

export {
  HttpMethod,
  IsomorphicFetchHttpLibrary,
  RequestContext,
} from '@kubernetes/client-node/dist/gen/http/http.js';
export { Watch } from '@kubernetes/client-node/dist/watch.js';
