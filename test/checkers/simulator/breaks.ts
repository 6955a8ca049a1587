/** A deliberate break of production code: the text of one file, as it is and as it shall be. */
export interface Break {
  readonly name: string;
  /** The end of the file's path. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
  /** The rules that it breaks, or another verdict. Any other result does not count as finding it. */
  readonly foundAs: readonly string[];
}

/** Breaks that the simulator must find. */
export const breaks: readonly Break[] = [
  {
    name: 'units are started without the proof that they are stopped elsewhere',
    file: '/reconcilers/fencing/proofs.ts',
    from: 'else if (!mayBeAssumedStopped(other, group)) unproved.push(other);',
    to: 'else proofs.push({ node: other.name, proof: "LeaseExpired" });',
    foundAs: ['S1'],
  },
  {
    name: 'a handover does not wait until the replica has everything',
    file: '/reconcilers/plan/hand-over.ts',
    from: 'position.offset >= target.offset;',
    to: 'position.offset >= 0;',
    foundAs: ['S2'],
  },
  {
    name: 'diverged data is not copied aside',
    file: '/reconcilers/plan/followers.ts',
    from: 'const keep = hasOwnData ? whatKeeps(group, node, primary.name) : undefined;',
    to: 'const keep = undefined as ReturnType<typeof whatKeeps>;',
    foundAs: ['S3'],
  },
  {
    name: 'a former primary is demoted without a second look at what it took',
    file: '/controller/execute/roles.ts',
    from: 'if (expectedOffset === undefined) return done;',
    to: 'if (expectedOffset !== -1) return done;',
    foundAs: ['S3'],
  },
  {
    name: 'the dead-man bound forgets how long the watch may take',
    file: '/reconcilers/fencing/lease.ts',
    from: 'return Math.max(0, Math.max(at, goesOnUntil(node, heardAt)) + endingMs(watchdog) - now);',
    to: 'return Math.max(0, at - now);',
    foundAs: ['S1'],
  },
  {
    name: 'silence is taken for death while a replica hears the primary',
    file: '/reconcilers/primary/analysis.ts',
    from: "reason: Reason.PrimaryNotAnswering,\n    port: [...gone, ...unreachable],\n    host: 'any',\n    links: ['up'],\n    until: 'unreachableAfterSeconds',\n    verdict: 'wait',",
    to: "reason: Reason.PrimaryNotAnswering,\n    port: [...gone, ...unreachable],\n    host: 'any',\n    links: ['up'],\n    verdict: 'dead',\n    fence: 'none',",
    foundAs: ['S5', 'overlap'],
  },
  {
    name: 'a planned change that was only begun is taken for done',
    file: '/reconcilers/primary/expected-primary.ts',
    from: 'if (planned) return !oldRemains && progress?.handedOver === true;',
    to: 'if (planned) return true;',
    foundAs: ['S5', 'overlap'],
  },
  {
    name: 'an action throws what it must not throw',
    file: '/controller/execute/roles.ts',
    from: 'return open;\n  // A controller may',
    to: "return open;\n  throw new TypeError('promoted of undefined');\n  // A controller may",
    foundAs: ['crash'],
  },
  {
    name: 'former primaries are left to themselves',
    file: '/reconcilers/plan/steady-state.ts',
    from: '    ...replicas.actions,\n    ...unfinished.persist,',
    to: '    ...unfinished.persist,',
    foundAs: ['notConverged'],
  },
  {
    name: 'a candidate may lack any number of writes',
    file: '/reconcilers/primary/enough-data.ts',
    from: 'if (!isAheadBy(relation, maxLagBytes)) return undefined;',
    to: 'if (relation !== undefined) return undefined;',
    foundAs: ['S4'],
  },
  {
    name: 'a primary that hangs is not stopped',
    file: '/reconcilers/primary/analysis.ts',
    from: "after: 'unreachableAfterSeconds',\n    fence: 'stopRedis',\n    message: 'Redis on {node} is running, but answers neither",
    to: "after: 'unreachableAfterSeconds',\n    fence: 'none',\n    message: 'Redis on {node} is running, but answers neither",
    foundAs: ['overlap'],
  },
  {
    name: 'a loss is told as none',
    file: '/reconcilers/transition/loss-estimate.ts',
    from: 'if (lost.exact) return lost;',
    to: 'return { bytes: 0, exact: true };',
    foundAs: ['S3'],
  },
];
