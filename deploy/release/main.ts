/** `npm run release`: builds the artifacts and prints their paths. */
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { describeProgram } from '../../controller/commands/cli/program.ts';
import { processTerminal } from '../../controller/commands/cli/terminal.ts';
import { debianPackage } from './debian-package.ts';
import { checkLists } from './file-lists.ts';
import { defaultBaseImage, imageArchive, NotBuilt } from './image.ts';
import { helmCharts, installManifest, placeholderImage } from './kubernetes.ts';
import { type Build, maintainer, manifest, run, write } from './project.ts';
import { sbom } from './sbom.ts';

function npmTarball({ out }: Build): string {
  run('npm', ['pack', '--pack-destination', out]);
  return join(out, `${manifest.name}-${manifest.version}.tgz`);
}

function imageRepository(text: string): string {
  if (/^([a-z0-9.-]+:\d+\/)?[a-z0-9][a-z0-9._/-]*$/.test(text)) return text;
  throw new InvalidArgumentError('must be a lowercase repository without a tag.');
}

const builders: Readonly<Record<string, (build: Build) => string | string[]>> = {
  'deb-amd64': (build) => debianPackage('amd64', build),
  'deb-arm64': (build) => debianPackage('arm64', build),
  npm: npmTarball,
  manifest: installManifest,
  chart: helmCharts,
  sbom,
  image: imageArchive,
};

const options = new Command('npm run release --')
  .addOption(new Option('--only <artifact...>', 'build only these').choices(Object.keys(builders)))
  .option('--fast', 'compress less, for tests', false)
  .option('--out <folder>', 'where to put the artifacts', 'dist')
  .option(
    '--image <repository>',
    'the name of the image, in its archive, install.yaml and the chart',
    imageRepository,
    placeholderImage,
  )
  .option('--base-image <image>', 'the local image with Node that the image is built on', defaultBaseImage)
  .parse()
  .opts<{ only?: string[]; fast: boolean; out: string; image: string; baseImage: string }>();

const out = resolve(options.out);
const program = describeProgram(processTerminal(), () => undefined);
const scratch = mkdtempSync(join(tmpdir(), 'understudy-release-'));

function filesOf(name: string, build: (typeof builders)[string]): string[] {
  try {
    return [build({ ...options, out, scratch, program })].flat();
  } catch (error) {
    if (!(error instanceof NotBuilt)) throw error;
    console.error(`${name} not built: ${error.message}`);
    // Fail only if the artifact was requested with --only.
    if (options.only !== undefined) process.exitCode = 1;
    return [];
  }
}

try {
  checkLists();
  mkdirSync(out, { recursive: true });
  const checksums: string[] = [];
  for (const [name, build] of Object.entries(builders)) {
    if (options.only?.includes(name) === false) continue;
    console.error(`building ${name} …`);
    for (const file of filesOf(name, build)) {
      checksums.push(`${createHash('sha256').update(readFileSync(file)).digest('hex')}  ${basename(file)}\n`);
      console.log(file);
    }
  }
  write(join(out, 'SHA256SUMS'), checksums.join(''));
  if (checksums.some((line) => line.endsWith('.deb\n')) && !process.env.DEBEMAIL)
    console.error(
      `Warning: the package's Maintainer is ${maintainer()}, from the last commit. Before you publish it, set DEBFULLNAME and DEBEMAIL to someone who reads that mail, and build it again.`,
    );
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true });
}
