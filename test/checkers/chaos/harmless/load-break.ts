/** Imported before the controller: builds the break that UNDERSTUDY_BREAK names into it. */
import { loadMutated } from '../../mutation/load-mutated.ts';
import { harmfulBreaks } from './breaks.ts';

const wanted = harmfulBreaks.find(({ name }) => name === process.env.UNDERSTUDY_BREAK);
if (wanted === undefined) throw new Error(`there is no break "${process.env.UNDERSTUDY_BREAK}"`);
loadMutated(wanted.mutation);
