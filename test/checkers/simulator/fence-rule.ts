import { fenceAllowances } from '../excuses/allowances.ts';
import type { Figures } from './failover-figures.ts';
import type { FenceCase } from './fence-cases.ts';
import type { Pair } from './fence-pairs.ts';

export type FenceAllowance = keyof typeof fenceAllowances;

/** Something that the group with fences did worse, and the documented limit that covers it. */
export interface Harm {
  readonly words: string;
  readonly allowance?: FenceAllowance | undefined;
}

type Check = (one: FenceCase, pair: Pair) => Harm[];

const moves = { writesMovedMs: 'writes moved after', programsMovedMs: 'programs moved after' } as const;
const overlaps = {
  writesTwiceMs: 'two nodes accepted writes for',
  programsTwiceMs: 'programs ran twice for',
} as const;

/** The figures that are higher with fences. `limit` names the allowance, if any, for a figure that is so much higher. */
function higher(
  { fenced, plain }: Pair,
  figures: Partial<Record<keyof Figures, string>>,
  limit: (byMs: number) => FenceAllowance | undefined,
): Harm[] {
  return (Object.keys(figures) as (keyof Figures)[]).flatMap((figure) => {
    if (fenced[figure] <= plain[figure]) return [];
    const byMs = fenced[figure] - plain[figure];
    const isOutOfStep = plain[figure] > 0 && byMs <= fenceAllowances['probes-out-of-step'].boundMs;
    const text = `${figures[figure]} ${fenced[figure]} ms, and ${plain[figure]} ms without fences`;
    return [{ words: text, allowance: isOutOfStep ? 'probes-out-of-step' : limit(byMs) }];
  });
}

const movesLater: Check = (_one, pair) => {
  const { powerOffs, downUntilMs } = pair.fenced;
  const hasHitStandby = powerOffs.some(({ machine, meant }) => machine !== meant);
  const isBack = downUntilMs <= fenceAllowances['swapped-fence'].boundMs;
  return higher(pair, moves, () => (hasHitStandby && isBack ? 'swapped-fence' : undefined));
};

const overlapsLonger: Check = ({ fence }, pair) =>
  higher(pair, overlaps, (byMs) =>
    fence === 'newly on a stopped copy' && byMs <= fenceAllowances['newly-wrong-fence'].boundMs
      ? 'newly-wrong-fence'
      : undefined,
  );

const overlapsDespiteFence: Check = ({ fence }, { fenced }) =>
  fence === 'working' && fenced.writesTwiceMs + fenced.programsTwiceMs > 0
    ? [{ words: 'two nodes were active although the fence works' }]
    : [];

const endsHealthyNode: Check = ({ fence }, { fenced }) =>
  fenced.powerOffs
    .filter(({ wasInService }) => wasInService)
    .map(({ machine, meant, isLate }, earlier) => {
      const text = `${machine} was switched off while it was in service`;
      if (earlier >= fenceAllowances['late-power-off'].times) return { words: text };
      if (fence === 'swapped' && machine !== meant) return { words: text, allowance: 'swapped-fence' };
      return { words: text, allowance: isLate ? 'late-power-off' : undefined };
    });

const breaksAnotherRule: Check = (_one, { fenced, plain }) =>
  [fenced.result, plain.result].filter(({ verdict }) => verdict !== 'ok').map(({ why }) => ({ words: why }));

const checks = [movesLater, overlapsLonger, overlapsDespiteFence, endsHealthyNode, breaksAnotherRule];

/** The rule: a fence can only make a group safer and faster. */
export const harmsOf: Check = (one, pair) => checks.flatMap((check) => check(one, pair));
