/** Runs in the namespaces of isolate.sh. Starts the cluster, prints a line when it is ready, and stays to provision volumes. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdirSync, openSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../../support/redis/until.ts';
import { repository } from '../../../support/repository.ts';
import { ApiServer } from '../../kubernetes/api-server.ts';
import { importImages, unpackRelease } from './images.ts';
import { create, kubectl } from './kube.ts';
import {
  apiServiceAddress,
  conda,
  controlAddress,
  isInCluster,
  kubeconfig,
  logs,
  pidFile,
  released,
  runFolder,
  serviceRange,
} from './layout.ts';
import { nodes } from './nodes.ts';
import { provisionVolumes } from './volumes.ts';

function start(program: string, ...args: string[]): void {
  const log = openSync(join(logs, `${program}.log`), 'w');
  writeFileSync(pidFile(program), String(spawn(program, args, { stdio: ['ignore', log, log] }).pid));
}

/** As OpenShift does, gives a user ID to the pods of a namespace with the label `assigned-user`, unless they have one. */
async function assignUserIds(): Promise<void> {
  const [api, metadata] = ['/apis/admissionregistration.k8s.io/v1beta1', { name: 'assigned-user' }];
  const id = "int(namespaceObject.metadata.labels['assigned-user'])";
  const context = `Object.spec.securityContext{runAsUser: ${id}, fsGroup: ${id}}`;
  await create(`${api}/mutatingadmissionpolicies`, {
    metadata,
    spec: {
      matchConstraints: {
        namespaceSelector: { matchExpressions: [{ key: 'assigned-user', operator: 'Exists' }] },
        resourceRules: [
          { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] },
        ],
      },
      matchConditions: [{ name: 'has-none', expression: '!has(object.spec.securityContext.runAsUser)' }],
      reinvocationPolicy: 'Never',
      mutations: [
        {
          patchType: 'ApplyConfiguration',
          applyConfiguration: { expression: `Object{spec: Object.spec{securityContext: ${context}}}` },
        },
      ],
    },
  });
  await create(`${api}/mutatingadmissionpolicybindings`, { metadata, spec: { policyName: metadata.name } });
}

assert.ok(isInCluster(), 'This needs the namespaces of: .ci/suite cluster up');
mkdirSync(join(runFolder, 'bin'), { recursive: true });
for (const name of ['understudy', 'kubectl-understudy'])
  symlinkSync(join(repository, 'deploy/understudy'), join(runFolder, 'bin', name));
symlinkSync(join(conda('redis-8'), 'redis-cli'), join(runFolder, 'bin/redis-cli'));
unpackRelease(released);

const starting = ApiServer.start({
  forPods: { address: controlAddress, serviceAddress: apiServiceAddress },
  flags: [
    `--service-cluster-ip-range=${serviceRange}`,
    '--kubelet-preferred-address-types=InternalIP',
    '--feature-gates=MutatingAdmissionPolicy=true',
    '--runtime-config=admissionregistration.k8s.io/v1beta1=true',
  ],
});
const [server] = await Promise.all([starting, importImages()]);
writeFileSync(pidFile('kube-apiserver'), String(server.apiServerPid));
writeFileSync(kubeconfig, readFileSync(server.kubeconfig, 'utf8').replace('127.0.0.1', controlAddress), {
  mode: 0o600,
});
for (const node of nodes) await node.install();
for (const node of nodes) await node.powerOn();

const alone = [`--kubeconfig=${kubeconfig}`, '--leader-elect=false', '--secure-port=0'];
const authority = `--root-ca-file=${join(server.folder, 'pki/ca.crt')}`;
start('kube-controller-manager', ...alone, authority, `--flex-volume-plugin-dir=${runFolder}/plugins`);
start('kube-scheduler', ...alone);
// With the 30 s for which kubeadm's CoreDNS keeps an answer.
const zone = `. {\n kubernetes cluster.local {\n kubeconfig ${kubeconfig}\n ttl 30\n }\n cache 30\n}\n`;
writeFileSync(join(runFolder, 'Corefile'), zone);
start('coredns', '-conf', join(runFolder, 'Corefile'));
await assignUserIds();

const areReady = async (): Promise<boolean> =>
  (await kubectl('get nodes')).match(/ Ready /g)?.length === nodes.length;
await until('the nodes to be ready', areReady, { timeoutMs: 300_000, everyMs: 2_000 });
// For the clients here. It needs the name of some Node.
const proxy = ['--proxy-mode=nftables', '--conntrack-max-per-core=0', '--hostname-override=node-1'];
start('kube-proxy', `--kubeconfig=${kubeconfig}`, ...proxy);
console.log('ready');
await provisionVolumes();
