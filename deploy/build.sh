#!/bin/sh
# Bundles the TypeScript into deploy/dist for the npm package: Node does not strip types under node_modules.
# A checkout never runs the bundle.
set -eu
cd "$(dirname "$0")/.."

# `npm install -g GIT-URL` prepares a temporary clone with a second npm, which inherits -g and replaces the destination
# by a link to that clone. The package would be deleted with the clone, so put the folder back; the first npm then runs
# this script again. package.json has bundleDependencies so that npm unpacks no dependency into that folder meanwhile.
# npm then forgets which indirect dependencies are optional, so package.json repeats cpu-features, which needs a compiler.
if [ -n "${_PACOTE_NO_PREPARE_:-}" ]; then
  destination=${npm_config_global_prefix:-}/lib/node_modules/${npm_package_name:-}
  if [ -L "$destination" ] && [ "$(readlink -f "$destination")" = "$(pwd -P)" ]; then
    rm "$destination"
    mkdir "$destination"
    exit 0
  fi
fi

[ -x node_modules/.bin/esbuild ] || sh deploy/bootstrap.sh
# The argument is the root of another tree to build into.
out=${1:-.}/deploy/dist
rm -rf "$out"
# The entry points are those of controller/ports/shipped-files.ts. Splitting keeps every dynamic import lazy.
node_modules/.bin/esbuild controller/main.ts controller/commands/demo/bot.ts controller/commands/demo/writer-process.ts \
  --bundle --splitting --packages=external --platform=node --format=esm --target=node26 \
  --entry-names='[name]' --outdir="$out" --log-level=warning
