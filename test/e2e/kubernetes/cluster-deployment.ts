import { KubeAccess, PatchType } from '../../../controller/adapters/stores/kubernetes/kube-access.ts';
import type { Deploy } from '../../controller/commands/access/deployment.ts';
import { groupManifest } from '../../support/redis/group-manifest.ts';
import { ClusterController } from './cluster-controller.ts';
import type { SharedServer } from './shared-server.ts';

/** A namespace whose groups are applied as Flux does: server-side, with force. */
export const inCluster =
  (server: () => SharedServer): Deploy =>
  async (t) => {
    const { kubeconfig } = server();
    const api = KubeAccess.from(kubeconfig);
    const namespace = await server().createNamespace();
    return {
      choice: { file: '', namespace, kubeconfig },
      options: ['--namespace', namespace, '--kubeconfig', kubeconfig],
      tool: 'Flux',
      secret: async (name, value) => {
        const body = { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData: { value } };
        await api.call({ method: 'POST', path: `/api/v1/namespaces/${namespace}/secrets`, body });
        return { secret: { name, key: 'value' } };
      },
      apply: async (spec, name = 'pair') => {
        await api.call({
          method: 'PATCH',
          path: `/apis/understudy.dev/v1alpha1/namespaces/${namespace}/failovergroups/${name}`,
          query: { fieldManager: 'kustomize-controller', force: true },
          patch: PatchType.Apply,
          body: groupManifest(name, spec),
          timeoutMs: 60_000,
        });
      },
      run: () => {
        const controller = new ClusterController({
          kubeconfig,
          namespace,
          leaseNamespace: namespace,
          identity: 'only',
          folderHosts: true,
        });
        t.after(() => controller.stop());
        return async () => (await controller.stop()).code;
      },
    };
  };
