import { Command } from 'commander';
import { ownVersion } from '../../../controller/ports/own-version.ts';
import { headlineDrift } from '../../bench/headline/drift.ts';
import { readMeasurements } from '../../bench/headline/record.ts';
import { read } from '../../docs/pages.ts';
import { readSurfaceList } from '../surface-list.ts';
import { readSeals, seal, sealProblem } from './sealed-versions.ts';

const program = new Command('npm run seal --')
  .description(
    'Ties this version to its public surface and its headline figures. After that, a new public name needs a new version.',
  )
  .option('--check', 'change nothing, and fail unless the version is sealed');
const { check } = program.parse().opts<{ check?: true }>();

const version = ownVersion();
const drift = headlineDrift(read, await readMeasurements(), version);
if (drift.length > 0) program.error(drift.join('\n'));
const entries = [...(await readSurfaceList()).keys()];
if (!check) await seal(version, entries);
const seals = await readSeals();
const problem =
  seals[version] === undefined
    ? `${version} is not sealed, so another surface could ship under it. Run: npm run generate && npm run seal`
    : sealProblem(seals, version, entries);
if (problem !== undefined) program.error(problem);
console.log(`${version} is sealed.`);
