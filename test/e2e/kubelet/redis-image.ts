import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

const run = (program: string, ...args: string[]): string => execFileSync(program, args).toString().trim();

/** What hooks.sh and snapshots.sh call, as Debian has it. */
const tools = 'sh tr sed grep timeout hostname date sleep stat ls rm mkdir head sha256sum sync mv dd'.split(
  ' ',
);

/** Writes an image archive that stands in for the official one, with the Redis in `bin`. It is the pods' sandbox too. */
export function redisImage(folder: string, name: string, bin: string): string {
  const root = join(folder, 'root');
  const copy = (file: string, to: string): void => cpSync(realpathSync(file), join(root, to));
  mkdirSync(root, { recursive: true });
  for (const program of [
    ...run('which', ...tools).split('\n'),
    join(bin, 'redis-server'),
    join(bin, 'redis-cli'),
  ]) {
    copy(program, `bin/${basename(program)}`);
    for (const [, arrow, library = ''] of run('ldd', program).matchAll(/(=> )?(\/.+) \(0x/g))
      copy(library, arrow ? `lib/${basename(library)}` : library);
  }
  run('tar', '-C', root, '-cf', join(folder, 'layer.tar'), '.');
  const layer = createHash('sha256')
    .update(readFileSync(join(folder, 'layer.tar')))
    .digest('hex');
  const files = {
    'manifest.json': [{ Config: 'config.json', RepoTags: [name], Layers: ['layer.tar'] }],
    'config.json': {
      architecture: process.arch.replace('x64', 'amd64'),
      os: 'linux',
      config: { Env: ['PATH=/bin'], Entrypoint: ['sleep', 'infinity'] },
      rootfs: { type: 'layers', diff_ids: [`sha256:${layer}`] },
    },
  };
  for (const [file, content] of Object.entries(files))
    writeFileSync(join(folder, file), JSON.stringify(content));
  run('tar', '-C', folder, '-cf', join(folder, 'image.tar'), 'layer.tar', ...Object.keys(files));
  return join(folder, 'image.tar');
}
