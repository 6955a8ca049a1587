import { type SourceFile, sourcesOf } from '../../architecture/source-files.ts';
import { harmfulBreaks } from '../chaos/harmless/breaks.ts';
import { mutants } from '../model/mutants/mutants.ts';
import { breaks } from '../simulator/breaks.ts';
import { nodeBreaks } from '../simulator/node-breaks.ts';
import { undone } from '../simulator/undone.ts';
import type { Mutation } from './mutate.ts';

export const allMutants: readonly { readonly name: string; readonly mutation: Mutation }[] = [
  ...mutants,
  ...breaks,
  ...nodeBreaks,
  ...harmfulBreaks,
  ...undone.map(({ scenario, mutation }) => ({ name: scenario, mutation })),
];

export const markedFiles: readonly SourceFile[] = ['crd', 'reconcilers', 'controller']
  .flatMap(sourcesOf)
  .filter(({ text }) => text.includes('safeguard:'));
