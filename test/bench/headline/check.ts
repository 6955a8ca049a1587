// Fails unless the README and the manual quote the headline figures that were measured for this version.
import { ownVersion } from '../../../controller/ports/own-version.ts';
import { read } from '../../docs/pages.ts';
import { headlineDrift } from './drift.ts';
import { readMeasurements } from './record.ts';

for (const problem of headlineDrift(read, await readMeasurements(), ownVersion())) {
  console.error(problem);
  process.exitCode = 1;
}
