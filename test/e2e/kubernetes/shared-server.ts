/**
 * One API server with the CRD, for all the files that stay in namespaces of their own.
 * A file that stops the server, or reads or changes the whole cluster, starts an `ApiServer` instead.
 */
import { randomBytes } from 'node:crypto';
import { after } from 'node:test';
import { ApiServer } from './api-server.ts';
import { runKubectl } from './kubectl.ts';

export type SharedServer = Pick<ApiServer, 'kubeconfig' | 'kubectl' | 'createNamespace'>;

/** The processes that this one starts from now on share it too. */
export async function startSharedServer(): Promise<ApiServer> {
  const server = await ApiServer.start();
  await server.applyCrd();
  process.env.UNDERSTUDY_SHARED_KUBECONFIG = server.kubeconfig;
  return server;
}

/** The server of `.ci/suite kubernetes`. A file that is run by itself starts one. */
export async function sharedServer(): Promise<SharedServer> {
  const kubeconfig = process.env.UNDERSTUDY_SHARED_KUBECONFIG;
  if (kubeconfig === undefined) {
    const server = await startSharedServer();
    after(() => server.stop());
    return server;
  }
  return {
    kubeconfig,
    kubectl: (args, input) => runKubectl(kubeconfig, args, input),
    createNamespace: async (prefix = 'test') => {
      const name = `${prefix}-${randomBytes(4).toString('hex')}`;
      await runKubectl(kubeconfig, ['create', 'namespace', name]);
      return name;
    },
  };
}
