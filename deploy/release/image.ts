import { join } from 'node:path';
import { codeOf } from '../../controller/ports/error-code.ts';
import { commandLine } from '../../reconcilers/facts/shell-word.ts';
import { type Build, manifest, releaseDate, run, source } from './project.ts';

/** This machine cannot build an artifact. The rest of the release is of use without it. */
export class NotBuilt extends Error {}

export const defaultBaseImage: string = /^ARG NODE_IMAGE=(.+)$/m.exec(source('Dockerfile'))?.[1] ?? '';

/** Runs buildah and returns its output. A failure throws NotBuilt, with the last lines of stderr. */
function buildah(args: readonly string[], remedy = ''): string {
  try {
    return run('buildah', args).trim();
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT')
      throw new NotBuilt('buildah is not installed. Run: sudo apt install buildah', { cause });
    const tail = String((cause as { stderr?: string }).stderr)
      .trim()
      .split('\n')
      .slice(-5);
    throw new NotBuilt([`buildah ${args[0]} failed:`, ...tail, remedy].join('\n  ').trimEnd(), { cause });
  }
}

/**
 * Builds the image as an OCI archive, for the base image's architecture. Pulls nothing: the releaser chooses the base.
 */
export function imageArchive({ out, image, baseImage }: Build): string {
  const qualified = baseImage.includes('/') ? baseImage : `docker.io/library/${baseImage}`;
  const architecture = buildah(
    ['inspect', '--type', 'image', '--format', '{{.OCIv1.Architecture}}', baseImage],
    `The base image must be on this machine. Run: ${commandLine(['buildah', 'pull', qualified])}`,
  );
  const file = join(out, `understudy-image-${manifest.version}-${architecture}.oci.tar`);
  const name = `${image}:${manifest.version}`;
  buildah([
    ...[
      'bud',
      '--pull=never',
      '--no-cache',
      '--force-rm',
      '--format',
      'oci',
      '--build-arg',
      `NODE_IMAGE=${baseImage}`,
    ],
    ...['--timestamp', String(releaseDate().getTime() / 1000), '--tag', name, '.'],
  ]);
  buildah(['push', '--quiet', name, `oci-archive:${file}:${name}`]);
  return file;
}
