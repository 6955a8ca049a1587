import { parseArgs } from 'node:util';
import { runInKubernetes } from '../../../controller/commands/daemon/kubernetes/run-in-kubernetes.ts';

/** `understudy run --kubernetes`, but nodes may have folders as their hosts: the tests' bots run there, without SSH. */
const names = ['kubeconfig', 'identity', 'lease-namespace', 'namespace', 'http'] as const;
const text = Object.fromEntries(names.map((name) => [name, { type: 'string' as const, default: '' }]));
const { values } = parseArgs({ allowPositionals: true, strict: false, options: text });
const given = (name: (typeof names)[number]): string => String(values[name]);
await runInKubernetes({
  kubeconfig: given('kubeconfig'),
  identity: given('identity'),
  leaseNamespace: given('lease-namespace'),
  namespace: given('namespace'),
  http: given('http'),
  probeMs: 1_000,
  logLevel: 'info',
  over: (connect) => connect,
});
process.exit(0);
