import { checkWorld } from '../check-world.ts';
import { mutantWorld } from '../worlds.ts';
import { mutants } from './mutants.ts';

/** The process that load-mutant.ts is loaded into: prints the first violations that the checker finds. */
const mutant = mutants.find(({ name }) => name === process.env.UNDERSTUDY_MUTANT);
if (mutant === undefined) throw new Error(`there is no mutant ${process.env.UNDERSTUDY_MUTANT}`);
const { violations } = await checkWorld({
  scope: { ...mutantWorld, ...mutant.world },
  mostStates: 150_000,
  mostViolations: 5,
  soughtFor: mutant.breaks,
});
process.stdout.write(JSON.stringify(violations));
