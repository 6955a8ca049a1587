/** The fastest failover that a wired LAN and a controller on a third machine allow. docs/two-hosts.md has the trade-off. */
export const lanFailover = { unreachableAfterSeconds: 2, leaseSeconds: 5, killAfterSeconds: 2 } as const;

/** The lines that add them to the end of a draft. */
export const lanLines: string = [
  '  # Fast settings for a LAN. Remove them if the network or Redis can stall for 2 s.',
  '  failover:',
  ...Object.entries(lanFailover).map(([name, value]) => `    ${name}: ${value}`),
  '',
].join('\n');
