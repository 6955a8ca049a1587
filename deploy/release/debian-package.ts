import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Command } from 'commander';
import { bashCompletion, zshCompletion } from './completion.ts';
import { type Architecture, libraries, nodeFolder } from './dependencies.ts';
import { filesIn } from './file-lists.ts';
import { manPage } from './man-page.ts';
import { type Build, maintainer, manifest, releaseDate, repository, run, source, write } from './project.ts';

/** A tilde sorts a prerelease before its release. */
const version = manifest.version.replace('-', '~');
const home = 'usr/lib/understudy';
const docs = 'usr/share/doc/understudy';
const unusedInLibrary =
  /(^|\/)(\.[^/]+|node_modules|tests?|examples?|benchmarks?)$|\.([cm]?ts|map|md|exe|c|cc|gyp|sh|png|html)$/;
/**
 * Generated code that is left out, since it is never loaded (controller/adapters/stores/kubernetes/kube-library.ts).
 */
const generatedApis = /\/@kubernetes\/client-node\/dist\/gen\/(apis|models|types)$/;
/** Where there is a compiler, npm builds optional addons, which fit only that machine and its Node. */
const isAddonBuild = (folder: string): boolean => existsSync(join(folder, 'config.gypi'));
const gzip = (text: string): Buffer => gzipSync(text, { level: 9 });

/** Builds the .deb for one architecture, with its own Node.js, and returns its path. */
export function debianPackage(architecture: Architecture, { out, scratch, fast, program }: Build): string {
  const tree = join(scratch, architecture);
  const node = nodeFolder(architecture, scratch);
  addProgram(tree, node);
  addService(tree);
  addManuals(tree, program, node);
  addControl(tree, architecture);
  const file = join(out, `understudy_${version}_${architecture}.deb`);
  const compression = fast ? ['-Zzstd', '-z1'] : ['-Zxz', '-z3'];
  run('dpkg-deb', ['--root-owner-group', ...compression, '--build', tree, file], {
    SOURCE_DATE_EPOCH: String(releaseDate().getTime() / 1000),
  });
  return file;
}

function link(target: string, file: string): void {
  mkdirSync(dirname(file), { recursive: true });
  symlinkSync(target, file);
}

/** Copies in the program, its libraries and Node. `shippedFile` finds files by path, so the layout is that of npm. */
function addProgram(tree: string, node: string): void {
  for (const path of filesIn('package').filter((one) => !/^(docs\/.*|[^/]+\.md|LICENSE)$/.test(one)))
    cpSync(join(repository, path), join(tree, home, path));
  run('sh', ['deploy/build.sh', join(tree, home)]);
  for (const { path } of libraries())
    cpSync(join(repository, path), join(tree, home, path), {
      recursive: true,
      filter: (file) =>
        /licen[sc]e[^/]*$/i.test(file) ||
        !(
          generatedApis.test(file) ||
          isAddonBuild(file) ||
          unusedInLibrary.test(relative(join(repository, path), file))
        ),
    });
  run('find', [join(tree, home), '-type', 'd', '-empty', '-delete']);
  run('chmod', ['-R', 'a-x+X', join(tree, home, 'node_modules')]);
  cpSync(join(node, 'bin/node'), join(tree, home, 'node_modules/.bin/node'));
  chmodSync(join(tree, home, 'node_modules/.bin/node'), 0o755);
  write(join(tree, 'usr/bin/understudy'), source('deploy/debian/understudy.sh'), 0o755);
  link('understudy', join(tree, 'usr/bin/kubectl-understudy'));
  // The redis-check-rdb of redis-tools is the whole Redis server. Under this name it runs as one, to verify backups.
  link('../../../bin/redis-check-rdb', join(tree, home, 'bin/redis-server'));
}

/** Adapts a unit to the package's paths. Drops LoadCredential=, as understudy-secrets.service supplies the secrets. */
export function packagedUnit(name: string): string {
  return source(`deploy/systemd/${name}`)
    .replaceAll('/opt/understudy/deploy/understudy', '/usr/bin/understudy')
    .replaceAll('/opt/understudy/docs', `/${docs}`)
    .replaceAll(/^(# )?LoadCredential=.*\n/gm, '');
}

function addService(tree: string): void {
  for (const name of ['understudy.service', 'understudy-secrets.service'])
    write(join(tree, 'lib/systemd/system', name), packagedUnit(name));
  write(join(tree, 'usr/share/understudy/default'), source('deploy/debian/default'));
  write(join(tree, home, 'migrate-checkout'), source('deploy/debian/migrate-checkout.sh'), 0o755);
}

function addManuals(tree: string, program: Command, node: string): void {
  const share = join(tree, 'usr/share');
  for (const path of filesIn('package').filter((one) => one.startsWith('docs/')))
    cpSync(join(repository, path), join(tree, docs, relative('docs', path)));
  write(join(share, 'man/man1/understudy.1.gz'), gzip(manPage(program)));
  link('understudy.1.gz', join(share, 'man/man1/kubectl-understudy.1.gz'));
  write(join(share, 'bash-completion/completions/understudy'), bashCompletion(program));
  write(join(share, 'zsh/vendor-completions/_understudy'), zshCompletion(program));
  write(join(share, 'lintian/overrides/understudy'), source('deploy/debian/lintian-overrides'));
  write(join(tree, home, 'node_modules/LICENSE.node'), readFileSync(join(node, 'LICENSE')));
  write(
    join(tree, docs, 'copyright'),
    `Copyright ${releaseDate().getUTCFullYear()} the Understudy contributors.
Licensed under the Apache License 2.0: /usr/share/common-licenses/Apache-2.0

The package includes Node.js and these libraries. Their notices are in
/${home}/node_modules.

${libraries()
  .map((library) => `  ${library.name} ${library.version}: ${library.license}\n`)
  .join('')}`,
  );
  write(
    join(tree, docs, 'changelog.gz'),
    gzip(`understudy (${version}) stable; urgency=medium

  * See /${docs}/upgrading.md.

 -- ${maintainer()}  ${releaseDate().toUTCString().replace('GMT', '+0000')}
`),
  );
}

function addControl(tree: string, architecture: Architecture): void {
  const control = join(tree, 'DEBIAN');
  const kibibytes = Number.parseInt(run('du', ['-sk', '--apparent-size', tree]), 10);
  const sums = 'cd "$1" && find lib usr -type f -print0 | LC_ALL=C sort -z | xargs -0 md5sum';
  write(join(control, 'md5sums'), run('sh', ['-c', sums, 'sh', tree]));
  for (const name of ['postinst', 'prerm', 'postrm'])
    write(join(control, name), source(`deploy/debian/${name}.sh`), 0o755);
  write(
    join(control, 'control'),
    `Package: understudy
Version: ${version}
Architecture: ${architecture}
Maintainer: ${maintainer()}
Installed-Size: ${kibibytes}
Depends: libatomic1, libc6 (>= 2.28), libgcc-s1, libstdc++6 (>= 8), openssh-client
Recommends: ca-certificates, git, libnss-systemd, redis-tools
Suggests: fence-agents-ipmilan | fence-agents, fence-agents-pve | fence-agents, gpg, ipmitool
Section: database
Priority: optional
Description: Redis failover controller for programs that must run once
 Understudy keeps one Redis primary and a ready standby on ordinary machines,
 and runs your systemd services on exactly one of them. It fences the old
 primary before a failover, and switches over without losing writes.
`,
  );
  run('chmod', ['-R', 'u=rwX,go=rX', tree]);
}
