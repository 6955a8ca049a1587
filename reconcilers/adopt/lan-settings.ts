/** The fastest failover that a wired LAN and a controller on a third machine allow. docs/two-hosts.md has the trade-off. */
export const lanFailover = { unreachableAfterSeconds: 2, leaseSeconds: 5, killAfterSeconds: 2 } as const;

/** The lines that add them to the end of a draft. */
export const lanLines: string = [
  '  # Fast settings for a LAN. A Redis that hangs for 2 s is replaced, and the programs',
  '  # stop if controller and standby are both away for 5 s. Remove them for the defaults.',
  '  failover:',
  ...Object.entries(lanFailover).map(([name, value]) => `    ${name}: ${value}`),
  '',
].join('\n');
