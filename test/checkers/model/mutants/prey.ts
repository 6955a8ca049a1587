import { loadMutated } from '../../mutation/load-mutated.ts';
import { mutantWorld } from '../worlds.ts';
import { mutants } from './mutants.ts';

/** Checks the mutant that the argument names, and prints the first violations. */
const mutant = mutants.find(({ name }) => name === process.argv[2]);
if (mutant === undefined) throw new Error(`there is no mutant ${process.argv[2]}`);
loadMutated(mutant.mutation);
const { checkWorld } = await import('../check-world.ts');
const { violations } = await checkWorld({
  scope: { ...mutantWorld, ...mutant.world },
  mostStates: 150_000,
  mostViolations: 5,
  soughtFor: mutant.breaks,
});
process.stdout.write(JSON.stringify(violations));
