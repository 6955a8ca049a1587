/** A cluster of one node: containerd, kubelet, kube-proxy and CoreDNS. It lives and ends with the namespaces of isolate.sh. */
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdirSync, openSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { until } from '../../support/redis/until.ts';
import { repository } from '../../support/repository.ts';
import { ApiServer } from '../kubernetes/api-server.ts';
import { redisImage } from './redis-image.ts';

const cache = join(repository, '.cache');
export const logs = join(cache, 'kubelet-logs');
const nodeIp = '192.0.2.1';
const folders = ['conda/kubernetes/bin', 'conda/coredns/bin', 'debian/usr/bin', 'debian/usr/sbin'];
const env = { PATH: [...folders.map((folder) => join(cache, folder)), process.env.PATH].join(':') };

function file(name: string, content: string | object): string {
  const path = join('/run/node', name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content), { mode: 0o755 });
  return path;
}

const programs = new Map<string, ChildProcess>();

export const signal = (program: string, name: NodeJS.Signals) => programs.get(program)?.kill(name);

function start(program: string, ...args: string[]): void {
  const log = openSync(join(logs, `${program}.log`), 'w');
  const child = spawn(program, args, { env, stdio: ['ignore', log, log] });
  programs.set(program, child);
  child.unref();
}

export const ctr = (...args: string[]): string =>
  execFileSync('ctr', ['-n', 'k8s.io', ...args], { env }).toString();

function startContainerd(image: string): void {
  const ipam = { type: 'host-local', subnet: '192.0.2.0/24', routes: [{ dst: '198.51.100.0/24' }] };
  file('cni/pods.conf', {
    cniVersion: '1.0.0',
    name: 'pods',
    type: 'bridge',
    bridge: 'pods',
    isGateway: true,
    ipam,
  });
  const cri = 'plugins."io.containerd.grpc.v1.cri"';
  const config = `version = 2
    disabled_plugins = ["io.containerd.internal.v1.opt"]
    [${cri}]
    sandbox_image = "${image}"
    disable_cgroup = true
    disable_apparmor = true
    restrict_oom_score_adj = true
    disable_hugetlb_controller = true
    [${cri}.cni]
    bin_dir = "${cache}/debian/usr/lib/cni"
    conf_dir = "/run/node/cni"
    [${cri}.containerd]
    snapshotter = "native"
    [${cri}.containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
    [${cri}.containerd.runtimes.runc.options]
    BinaryName = "${file('runc', '#!/bin/sh\nexec runc --rootless=true "$@"\n')}"`;
  start('containerd', '--config', file('containerd.toml', config));
}

const kubeletConfig = {
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  clusterDNS: [nodeIp],
  clusterDomain: 'cluster.local',
  cgroupsPerQOS: false,
  enforceNodeAllocatable: [],
  failSwapOn: false,
  makeIPTablesUtilChains: false,
  localStorageCapacityIsolation: false,
  volumePluginDir: '/run/node/plugins',
  featureGates: { KubeletInUserNamespace: true },
};

/** `image`: the name under which pods find the Redis in the folder `bin`. */
export async function startCluster(image: string, bin: string): Promise<ApiServer> {
  assert.equal(hostname(), 'understudy-node', 'This needs the namespaces of: npm run test:statefulset');
  mkdirSync(logs, { recursive: true });
  startContainerd(image);
  const server = await ApiServer.start({ flags: ['--service-cluster-ip-range=198.51.100.0/24'] });
  ctr('images', 'import', '--snapshotter=native', redisImage('/run/node/image', image, bin));
  const kubeconfig = `--kubeconfig=${server.kubeconfig}`;
  const alone = [kubeconfig, '--leader-elect=false', '--secure-port=0'];
  start('kubelet', kubeconfig, `--node-ip=${nodeIp}`, `--config=${file('kubelet.json', kubeletConfig)}`);
  start('kube-controller-manager', ...alone, '--flex-volume-plugin-dir=/run/node/plugins');
  start('kube-scheduler', ...alone);
  start('kube-proxy', kubeconfig, '--proxy-mode=nftables', '--conntrack-max-per-core=0');
  // With the 30 s for which kubeadm's CoreDNS keeps an answer.
  const zone = `. {\n kubernetes cluster.local {\n kubeconfig ${server.kubeconfig}\n ttl 30\n }\n cache 30\n}\n`;
  start('coredns', '-conf', file('Corefile', zone));
  const isReady = async () => / Ready /.test(await server.kubectl(['get', 'nodes']));
  await until(`the node to be ready (see ${logs})`, isReady, { timeoutMs: 90_000, everyMs: 500 });
  return server;
}

export async function addVolume(server: ApiServer, name: string): Promise<void> {
  const path = `/var/lib/${name}`;
  execFileSync('install', ['-d', '-m', '777', path]);
  const spec = { capacity: { storage: '2Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path } };
  await server.kubectl(
    ['create', '-f', '-'],
    JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec }),
  );
}
