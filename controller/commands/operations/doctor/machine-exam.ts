import type { MachineExam } from '../../../../reconcilers/doctor/examined-group.ts';

/** The names of the peers whose Redis the host cannot connect to, from lines of the form `reaches ADDRESS no`. */
export const cutOffFrom = (lines: readonly string[], peers: ReadonlyMap<string, string>): readonly string[] =>
  lines.flatMap((line) => {
    const [, address = '', reached] = /^reaches (\S+) (\w+)$/.exec(line) ?? [];
    return reached === 'no' ? (peers.get(address) ?? []) : [];
  });

/** Parses the output of deploy/node/examine.sh. `script` is our node script's version; `peers` names each HOST:PORT. */
export function machineExam(
  lines: readonly string[],
  peers: ReadonlyMap<string, string>,
  script: string,
  nowSeconds: number,
): MachineExam {
  const fields = new Map(
    lines.map((line) => [line.split(' ', 1)[0] ?? '', line.slice(line.indexOf(' ') + 1).trim()]),
  );
  const [free, blocks] = (fields.get('data-disk') ?? '').split(' ').map(Number);
  const [installed, candidate] = (fields.get('package') ?? '').split(' ');
  const [loaded, active] = (fields.get('handover') ?? '').split(' ');
  const optional = <T>(name: string, value: T | undefined) => (value === undefined ? {} : { [name]: value });
  const hostTime = fields.get('now');
  const memory = fields.get('memory');
  const hostScript = fields.get('script');
  return {
    cutOffFrom: cutOffFrom(lines, peers),
    ...optional('clockAheadSeconds', hostTime === undefined ? undefined : Number(hostTime) - nowSeconds),
    ...optional('overcommitMemory', fields.get('overcommit')),
    ...optional('hugePages', fields.get('huge-pages')),
    ...optional('memoryBytes', memory === undefined ? undefined : Number(memory) * 1024),
    ...optional('freeDisk', free === undefined || !blocks ? undefined : free / blocks),
    ...optional('handover', loaded === 'not-found' ? 'missing' : active === 'active' ? 'active' : 'inactive'),
    ...optional('isScriptCurrent', hostScript === undefined ? undefined : hostScript === script),
    ...optional('package', installed && candidate ? { installed, candidate } : undefined),
  };
}
