import { nearest } from '../nearest-name.ts';
import { type Fault, listAt, repeats, valueAt } from '../partial-check.ts';
import { sinkFaults } from './notify-spec.ts';
import { isTimer } from './unit-spec.ts';

interface Named {
  readonly index: number;
  readonly name: string;
}

export function namesOf(list: readonly unknown[]): readonly Named[] {
  return list.flatMap((item, index) => {
    const name = valueAt(item, 'name');
    return typeof name === 'string' ? [{ index, name }] : [];
  });
}

function repeatedNames(spec: unknown, list: 'nodes' | 'units'): readonly Fault[] {
  const names = listAt(spec, list).map((item) => valueAt(item, 'name'));
  return repeats(names)
    .filter(({ key }) => typeof key === 'string')
    .map(({ key, index, first }) => ({
      path: [list, index, 'name'],
      message: `is "${key}", as spec.${list}[${first}] is: names must differ`,
    }));
}

/** Two nodes must not share a folder of unit files: a program started for one would count as running on both. */
function sharedFolders(nodes: readonly unknown[]): readonly Fault[] {
  const folders = nodes.map((node) => {
    const directory = valueAt(node, 'local', 'directory');
    return typeof directory === 'string' ? `${directory}/`.replace(/\/+/g, '/') : undefined;
  });
  return repeats(folders).map(({ index, first }) => ({
    path: ['nodes', index, 'local', 'directory'],
    message: `is that of spec.nodes[${first}] as well: each node needs a folder of its own`,
  }));
}

/** Two nodes must not share an address: the later of two is reported. `field` is `redis` or `ssh`. */
function sharedAddresses(nodes: readonly unknown[], field: 'redis' | 'ssh', why: string): readonly Fault[] {
  const addresses = nodes.map((node) => {
    const [host, port] = [valueAt(node, field, 'host'), valueAt(node, field, 'port')];
    return typeof host === 'string' && typeof port === 'number' ? `${host.toLowerCase()}:${port}` : undefined;
  });
  return repeats(addresses).map(({ key, index, first }) => ({
    path: ['nodes', index, field],
    message: `is ${key}, as spec.nodes[${first}].${field} is: ${why}`,
  }));
}

function primaryFaults(spec: unknown, names: readonly Named[]): readonly Fault[] {
  const primary = valueAt(spec, 'primary');
  if (typeof primary !== 'string' || names.length === 0 || names.some(({ name }) => name === primary))
    return [];
  const known = [...new Set(names.map(({ name }) => name))];
  const suggestion = nearest(primary, known);
  const message = `is "${primary}", which is none of the nodes: ${known.join(', ')}`;
  return [{ path: ['primary'], message, suggestion }];
}

function unitFaults(spec: unknown, nodes: readonly unknown[]): readonly Fault[] {
  const units = listAt(spec, 'units');
  const redisUnit = valueAt(spec, 'redis', 'unit');
  const nodeUnits = nodes.flatMap((node) => valueAt(node, 'redis', 'unit') ?? []);
  const usedNames = [...namesOf(units).map(({ name }) => name), redisUnit, ...nodeUnits];
  const faults = [...repeatedNames(spec, 'units')];
  for (const { name, index } of namesOf(units)) {
    const message = 'is spec.redis.unit: Redis runs on every node and is no unit of the group';
    const path = ['units', index, 'name'];
    if (name === redisUnit) faults.push({ path, message });
    else if (nodeUnits.includes(name))
      faults.push({
        path,
        message: "is a node's redis.unit: Redis runs on every node and is no unit of the group",
      });
  }
  for (const [index, unit] of units.entries()) {
    const message = 'is a unit that runs beside the primary: a check is a unit of its own, with Type=oneshot';
    if (usedNames.includes(valueAt(unit, 'check') ?? ''))
      faults.push({ path: ['units', index, 'check'], message });
  }
  for (const [index, node] of nodes.entries()) {
    const hasHost = valueAt(node, 'ssh') !== undefined || valueAt(node, 'local') !== undefined;
    const message = 'needs ssh (or local), because the group has units to run on it';
    if (units.length > 0 && typeof node === 'object' && !hasHost)
      faults.push({ path: ['nodes', index], message });
  }
  return faults;
}

/** Rejects timers in a group with a local node, which has no systemd. */
function localTimerFaults(spec: unknown, nodes: readonly unknown[]): readonly Fault[] {
  const local = nodes.findIndex((node) => valueAt(node, 'local') !== undefined);
  if (local < 0) return [];
  const message = `is a timer, which needs systemd, but spec.nodes[${local}] is local: reach that node by ssh`;
  return namesOf(listAt(spec, 'units'))
    .filter(({ name }) => isTimer(name))
    .map(({ index }) => ({ path: ['units', index, 'name'], message }));
}

function sshFaults(spec: unknown, nodes: readonly unknown[]): readonly Fault[] {
  if (valueAt(spec, 'ssh') !== undefined) return [];
  const sshIndex = nodes.findIndex(
    (node) => valueAt(node, 'ssh') !== undefined || valueAt(node, 'fence', 'ssh') !== undefined,
  );
  if (sshIndex < 0) return [];
  const message = `is missing: spec.nodes[${sshIndex}] is reached by SSH, which needs {privateKeyFrom, knownHostsFrom}`;
  return [{ path: ['ssh'], message }];
}

/** The virtual IP must differ from each node's own address, which never moves. Every node needs ssh to receive it. */
function addressFaults(spec: unknown, nodes: readonly unknown[]): readonly Fault[] {
  const ip = valueAt(spec, 'address', 'ip');
  if (typeof ip !== 'string') return [];
  return nodes.flatMap((node, index) => {
    if (typeof node !== 'object' || node === null) return [];
    if (valueAt(node, 'redis', 'host') === ip.replace(/\/.*/, '')) {
      const message = `is that of spec.nodes[${index}]: take one that no machine has`;
      return [{ path: ['address', 'ip'], message }];
    }
    return valueAt(node, 'ssh') === undefined
      ? [{ path: ['nodes', index], message: 'needs ssh, because its host may get spec.address' }]
      : [];
  });
}

/** Checks the rules that span several fields of a spec. It also runs on an invalid spec, so it assumes no shape. */
export function specFaults(spec: unknown): readonly Fault[] {
  const nodes = listAt(spec, 'nodes');
  return [
    ...primaryFaults(spec, namesOf(nodes)),
    ...repeatedNames(spec, 'nodes'),
    ...sharedAddresses(nodes, 'redis', 'every node has its own Redis'),
    ...sharedAddresses(nodes, 'ssh', 'units and fences could not tell the two apart'),
    ...sharedFolders(nodes),
    ...unitFaults(spec, nodes),
    ...localTimerFaults(spec, nodes),
    ...addressFaults(spec, nodes),
    ...sshFaults(spec, nodes),
    ...sinkFaults(listAt(spec, 'notify')),
  ];
}
