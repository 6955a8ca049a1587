import { describe } from 'node:test';
import type { LeaseRecord } from '../../../controller/adapters/leadership/lease-port.ts';
import { ApiFault } from '../../../controller/adapters/stores/kubernetes/api-fault.ts';
import { KubeAccess, PatchType } from '../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { LeaderElection } from '../../../controller/adapters/stores/kubernetes/leader-election.ts';
import { electionSuite } from '../../controller/conformance/election.suite.ts';
import { sharedServer } from './shared-server.ts';

const server = await sharedServer();
const access = KubeAccess.from(server.kubeconfig);

const namespace = await server.createNamespace();
const path = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`;

async function lease(name: string): Promise<Partial<LeaseRecord> | undefined> {
  try {
    return (await access.call({ method: 'GET', path: `${path}/${name}` })).spec as Partial<LeaseRecord>;
  } catch (cause) {
    if (cause instanceof ApiFault && cause.code === 'NotFound') return undefined;
    throw cause;
  }
}

async function write(name: string, spec: Partial<LeaseRecord>): Promise<void> {
  const body = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name, namespace }, spec };
  await access.call({ method: 'POST', path, body });
}

describe('A lease', { concurrency: 6 }, () =>
  electionSuite({
    leaseMs: 15_000,
    contend: (options) => new LeaderElection(access, { ...options, namespace }),
    lease,
    write,
    steal: async (name, holderIdentity) => {
      const body = { spec: { holderIdentity } };
      await access.call({ method: 'PATCH', path: `${path}/${name}`, body, patch: PatchType.Merge });
    },
    remove: async (name) => {
      await access.call({ method: 'DELETE', path: `${path}/${name}` });
    },
  }),
);
