import { simAddressUnit } from '../../../support/node/held-address.ts';
import * as shared from '../../mutation/shared-mutations.ts';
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
    mutation: shared.addressIsNotAwaited,
  },
  {
    name: 'counts a silence from when the port fell silent, whatever else is new',
    breaks: 'patience',
    world: { ...calm, events: 2, only: ['cut @-a', 'stop a'] },
    mutation: shared.onlyPortEvidenceCounts,
  },
  {
    name: 'takes a primary that works on one command for one that hangs',
    breaks: 'patience',
    world: { ...calm, events: 1, only: ['one command blocks a'] },
    mutation: shared.busyCountsAsHung,
  },
  {
    name: 'takes a restart from an append-only file for a loss of everything',
    breaks: 'whole',
    world: { ...calm, events: 1, appendOnly: true, only: ['stop a'] },
    mutation: shared.wholeAofCountsAsLost,
  },
  {
    name: 'forgets a change whose epoch was overtaken',
    breaks: 'S7',
    world: { ...calm, events: 3, amidst: 'anything', only: ['request b', 'hosts have seen'] },
    mutation: { 'overtaken-epoch': '$epoch < $recorded -> $epoch !== $recorded' },
  },
  {
    name: 'takes a config file that could not be written for written',
    breaks: 'S7',
    world: { ...calm, events: 1, lockedConfigs: true, only: ['request b'] },
    mutation: { 'unsaved-role': "{ $kind: 'done', $detail: $unsaved } -> { $kind: 'done' }" },
  },
  {
    name: 'leaves a crashed Redis down when nobody can take over',
    breaks: 'standstill',
    world: { ...calm, events: 2, only: ['stop b', 'crash a (disk full)'] },
    mutation: shared.redisIsNotStarted,
  },
  {
    name: 'waits for a primary that loads, however long that takes',
    breaks: 'standstill',
    world: { ...calm, events: 1, only: ['restart a'] },
    mutation: shared.waitsForEndlessLoad,
  },
  {
    name: 'waits for the end of a script that never ends',
    breaks: 'standstill',
    world: { ...calm, events: 1, only: ['an endless script blocks a'] },
    mutation: shared.waitsForEndlessScript,
  },
  {
    name: 'gives up in silence what an old role costs',
    breaks: 'S3',
    world: { ...calm, events: 2, lockedConfigs: true, writes: 2, only: ['request b', 'power fails'] },
    mutation: shared.foundLossIsNotReported,
  },
];
