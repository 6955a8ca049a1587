import { simAddressUnit } from '../../../support/world/held-address.ts';
import type { Mutant } from './mutant.ts';

const request = ['request b', 'crash a (disk full)'] as const;
const calm = { amidst: 'nothing', roots: ['at rest'], writes: 1 } as const;

/** Faults that real servers showed, put back: the model's world had been too kind to see them. */
export const undone: readonly Mutant[] = [
  {
    name: 'leaves the address held ready where a failover goes',
    breaks: 'S1',
    world: {
      units: [simAddressUnit],
      fences: false,
      writes: 1,
      events: 2,
      only: request,
      roots: ['at rest'],
    },
    edits: [
      {
        file: 'reconcilers/plan/failover.ts',
        find: 'from.replica !== undefined || isRemoved ? ',
        replace: 'from !== undefined ? ',
      },
    ],
  },
  {
    name: 'counts a silence from when the port fell silent, whatever else is new',
    breaks: 'patience',
    world: { ...calm, events: 2, only: ['cut @-a', 'stop a'] },
    edits: [
      {
        file: 'reconcilers/primary/analysis.ts',
        find: "    host === 'any' ? Number.POSITIVE_INFINITY : held.host,\n    links === 'any' ? Number.POSITIVE_INFINITY : held.links,\n",
        replace: '',
      },
    ],
  },
  {
    name: 'takes a primary that works on one command for one that hangs',
    breaks: 'patience',
    world: { ...calm, events: 1, only: ['one command blocks a'] },
    edits: [
      {
        file: 'reconcilers/facts/witness-memory.ts',
        find: 'const works = (seconds - before.seconds) * 1000 >= leastShare * elapsedMs;',
        replace: 'const works = false;',
      },
    ],
  },
  {
    name: 'takes a restart from an append-only file for a loss of everything',
    breaks: 'whole',
    world: { ...calm, events: 1, appendOnly: true, only: ['stop a'] },
    edits: [
      {
        file: 'reconcilers/primary/stale-primary.ts',
        find: '  if (appendOnlyFileIsWhole(group, node, view)) return false;\n',
        replace: '',
      },
    ],
  },
  {
    name: 'forgets a change whose epoch was overtaken',
    breaks: 'S7',
    world: { ...calm, events: 3, amidst: 'anything', only: ['request b', 'hosts have seen'] },
    edits: [
      {
        file: 'reconcilers/transition/progress.ts',
        find: 'if (progress === undefined || epoch < progress.epoch) return noted;',
        replace: 'if (progress === undefined || epoch !== progress.epoch) return noted;',
      },
    ],
  },
  {
    name: 'takes a config file that could not be written for written',
    breaks: 'S7',
    world: { ...calm, events: 1, lockedConfigs: true, only: ['request b'] },
    edits: [
      {
        file: 'controller/execute/roles.ts',
        find: "{ kind: 'done', detail: { [unsavedDetail]: outcome.message } }",
        replace: 'done',
      },
    ],
  },
  {
    name: 'leaves a crashed Redis down when nobody can take over',
    breaks: 'standstill',
    world: { ...calm, events: 2, only: ['stop b', 'crash a (disk full)'] },
    edits: [
      {
        file: 'reconcilers/primary/remedy.ts',
        find: "  return { kind: 'startRedis', node: node.name };",
        replace: '  return undefined;',
      },
    ],
  },
  {
    name: 'waits for a primary that loads, however long that takes',
    breaks: 'standstill',
    world: { ...calm, events: 1, only: ['restart a'] },
    edits: [
      {
        file: 'reconcilers/primary/analysis.ts',
        find: "    verdict: 'dead',\n    after: 'halfOfBlockedAfterSeconds',\n    afterRequest",
        replace: "    verdict: 'wait',\n    after: 'halfOfBlockedAfterSeconds',\n    afterRequest",
      },
    ],
  },
  {
    name: 'waits for the end of a script that never ends',
    breaks: 'standstill',
    world: { ...calm, events: 1, only: ['an endless script blocks a'] },
    edits: [
      {
        file: 'reconcilers/primary/analysis.ts',
        find: "    host: ['crashed', 'stoppedCleanly', 'stopping', 'processThere', 'processWorks'],\n    links: 'any',\n    verdict: 'dead',",
        replace:
          "    host: ['crashed', 'stoppedCleanly', 'stopping', 'processThere', 'processWorks'],\n    links: 'any',\n    verdict: 'wait',",
      },
    ],
  },
  {
    name: 'gives up in silence what an old role costs',
    breaks: 'S3',
    world: { ...calm, events: 2, lockedConfigs: true, writes: 2, only: ['request b', 'power fails'] },
    edits: [
      {
        file: 'reconcilers/primary/record-verdict.ts',
        find: '    ...lossFound(group, current),\n',
        replace: '',
      },
    ],
  },
];
