#!/bin/sh
# Installs what a fresh machine lacks: the Node packages, including Node 26, and the programs named as arguments (see the
# list at the end). Prints one line per installation, on stderr, since stdout belongs to the caller.
set -eu
# Runs that start side by side take turns, since they would install into the same places.
if [ -z "${UNDERSTUDY_BOOTSTRAP_TURN:-}" ] && command -v flock >/dev/null 2>&1; then
  exec env UNDERSTUDY_BOOTSTRAP_TURN=1 flock -o "$0" sh "$0" "$@"
fi
cd "$(dirname "$0")/.."
say() { echo "understudy: $*" >&2; }
die() { say "$*"; exit 1; }

# Shows a command's output only if it fails.
quietly() {
  output=$("$@" 2>&1) && return 0
  printf '%s\n' "$output" >&2
  return 1
}

# Node 26 from npm, or else the machine's own: npm does not have it for every kind of machine.
node_26() {
  [ -x node_modules/.bin/node ] && return 0
  case $(node --version 2>/dev/null) in v2[6-9].* | v[3-9][0-9].*) ;; *) return 1 ;; esac
}

node_packages() {
  stamp=node_modules/.understudy-lock
  wanted=$(cksum <package-lock.json)
  [ "$(cat "$stamp" 2>/dev/null)" = "$wanted" ] && node_26 && return 0
  say "installing the Node packages and Node 26 into node_modules (npm install, versions from package-lock.json) …"
  # Not npm ci: it refuses a lockfile from a registry that lacks the optional binaries of other platforms.
  # No package needs its install script, since node-linux-* contains the binary itself.
  # Under npm pack or npm install -g, npm would inherit their options: hence --no-global, --prefix and the like.
  quietly npm install --no-global --prefix "$PWD" --no-dry-run --include=dev --include=optional \
    --no-save --ignore-scripts --no-audit --no-fund --loglevel=error ||
    die "npm install failed; is the npm registry reachable?"
  node_26 || die "npm brought no Node 26 for this machine ($(uname -sm)); install Node 26 and put it on PATH"
  echo "$wanted" >"$stamp"
  are_packages_new=yes
}

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; elif command -v sudo >/dev/null 2>&1; then sudo -n "$@" 2>/dev/null || sudo "$@"; else return 127; fi
}

apt_install() {
  quietly as_root apt-get update -qq &&
    quietly as_root env DEBIAN_FRONTEND=noninteractive apt-get install -o DPkg::Lock::Timeout=300 -y -qq --no-install-recommends "$@"
}

debian_package() { # PACKAGE [REASON]
  say "installing $1 with apt-get${2:+ ($2)} …"
  apt_install "$1" || die "could not install $1: run 'apt-get install $1' as root, then run this again"
}

# Node 26 needs libatomic, which a Debian without a compiler may lack.
node_starts() { [ ! -x node_modules/.bin/node ] || node_modules/.bin/node --version >/dev/null; }

node_libraries() {
  node_starts 2>/dev/null && return 0
  if command -v apt-get >/dev/null 2>&1; then debian_package libatomic1 'Node 26 needs it'; fi
  node_starts || die "Node 26 does not start: it needs libatomic and glibc 2.28 or newer. Install what it lacks, then run this again"
}

redis_server() {
  command -v redis-server >/dev/null 2>&1 && return 0
  [ -x .cache/bin/redis-server ] && return 0
  if [ ! -x /usr/bin/redis-check-rdb ]; then
    command -v apt-get >/dev/null 2>&1 || die "redis-server is missing and there is no apt-get here: install Redis 6.2 or newer, then run this again"
    say "installing redis-tools with apt-get (the binary only: no service is started) …"
    apt_install redis-tools || die "could not install redis-tools: run 'apt-get install redis-server' as root, then run this again"
  fi
  # Debian's redis-server is a link to this file. The link comes with the package redis-server, which would also install
  # a service, and a demo should not do that to a developer's machine.
  mkdir -p .cache/bin
  ln -sfn /usr/bin/redis-check-rdb .cache/bin/redis-server
  .cache/bin/redis-server --version >/dev/null || die "this redis-tools holds no server: run 'apt-get install redis-server' as root, then run this again"
}

# Programs that only tests need: openssl for certificates, which Node's own crypto cannot make; busybox as a second shell
# for our scripts; Lua 5.1, in which Argo CD judges health; and a browser for the page.
program() { # NAME [PACKAGE]
  command -v "$1" >/dev/null 2>&1 && return 0
  command -v apt-get >/dev/null 2>&1 || die "$1 is missing and there is no apt-get here: install it, then run this again"
  debian_package "${2:-$1}"
}

# PostgreSQL's programs. Debian's package also creates a database and starts it, unless this file says no.
postgresql() {
  for found in /usr/lib/postgresql/*/bin/initdb "$(command -v initdb)"; do [ ! -x "$found" ] || return 0; done
  command -v apt-get >/dev/null 2>&1 || die "PostgreSQL is missing and there is no apt-get here: put initdb and postgres on PATH, then run this again"
  say "installing postgresql with apt-get (the programs only: no database is created or started) …"
  settings=/etc/postgresql-common/createcluster.conf
  { [ -e "$settings" ] || { as_root mkdir -p "${settings%/*}" && echo 'create_main_cluster = false' | as_root tee "$settings" >/dev/null; } &&
    apt_install -o Dpkg::Options::=--force-confold postgresql; } >&2 ||
    die "could not install postgresql: run 'apt-get install postgresql' as root, then run this again"
}

download() (
  cd "$packages" || exit
  apt-get download -qq "$@" || { as_root apt-get update -qq && apt-get download -qq "$@"; }
)

# Programs of Debian packages that would also start a service: unpacked into the cache, not installed.
unpacked() {
  program=.cache/debian/$1
  shift
  [ -x "$program" ] && return 0
  command -v apt-get >/dev/null 2>&1 || die "${program##*/} is missing and there is no apt-get here: put it at $program, then run this again"
  say "unpacking $* into .cache/debian (nothing is installed, no service is started) …"
  packages=$PWD/.cache/debian/packages
  mkdir -p "$packages"
  quietly download "$@" ||
    die "could not fetch $*: run 'apt-get update' as root, then run this again"
  for package in "$packages"/*.deb; do dpkg-deb -x "$package" .cache/debian; done
  rm -r "$packages"
  [ -x "$program" ] || die "$* holds no ${program##*/}"
}

# Installs programs that Debian lacks into .cache/conda/NAME/bin.
conda_forge() { # NAME PROGRAM ALTERNATIVE PACKAGE...
  place=.cache/conda/$1 program=$2 alternative=$3
  shift 3
  [ -x "$place/bin/$program" ] && return 0
  conda=$(command -v micromamba || command -v mamba || command -v conda) ||
    die "$program is missing: install micromamba or conda, or $alternative, then run this again"
  say "installing $* from conda-forge into $place …"
  quietly "$conda" create -y -q -p "$PWD/$place" --override-channels -c conda-forge "$@" ||
    die "could not install $*: $alternative, then run this again"
}

# kube-apiserver, etcd and a matching kubectl, where test/e2e/kubernetes/assets.ts looks for them.
apiserver() {
  envtest='get kube-apiserver and etcd (setup-envtest use -p path) and set KUBEBUILDER_ASSETS to their folder'
  if [ -z "${KUBEBUILDER_ASSETS:-}" ]; then
    conda_forge kubernetes kube-apiserver "$envtest" kubernetes-server=1.34 kubernetes-client=1.34 etcd
    return
  fi
  for program in kube-apiserver etcd; do
    [ -x "$KUBEBUILDER_ASSETS/$program" ] || die "there is no $program in $KUBEBUILDER_ASSETS: $envtest"
  done
  [ -x "$KUBEBUILDER_ASSETS/kubectl" ] || program kubectl kubernetes-client
}

# What test/e2e/kubelet needs beside the kubelet, which comes with the API server.
cluster_node() {
  (unset KUBEBUILDER_ASSETS && apiserver)
  unpacked usr/bin/containerd containerd runc containernetworking-plugins
  unpacked usr/bin/catatonit catatonit
  conda_forge coredns coredns 'put CoreDNS at .cache/conda/coredns/bin/coredns' coredns
  program ip iproute2
  program nft nftables
}

# What test/e2e/docker/engine.sh starts. Debian's own Compose is the retired version 1.
docker_engine() {
  unpacked usr/bin/containerd containerd runc containernetworking-plugins
  unpacked usr/sbin/dockerd docker.io tini
  unpacked usr/sbin/xtables-nft-multi iptables libip4tc2 libip6tc2 libxtables12 libnftnl11 libmnl0 libnetfilter-conntrack3 libnfnetlink0
  conda_forge compose docker-compose 'put Docker Compose at .cache/conda/compose/bin/docker-compose' docker-compose
  program ip iproute2
  program busybox
  redis_server
}

# The agents go where the controller looks for them. The BMC simulator's package would start a service.
fence_agents() {
  program /usr/sbin/fence_pve fence-agents
  program ipmitool
  program openssl
  unpacked usr/bin/ipmi_sim openipmi libopenipmi0 libpopt0
}

# Starts the controller once and ends it at once, which fills the compile cache: see deploy/understudy.
compiled() {
  [ -d .cache/node-compile ] && [ -z "${are_packages_new:-}" ] && return 0
  deploy/understudy run --file /dev/null >/dev/null 2>&1 || :
}

node_packages
node_libraries
compiled
for need in "$@"; do
  case $need in
    redis) redis_server ;;
    openssl | busybox | gcc | lua5.1 | chromium | shellcheck | git | buildah | lintian) program "$need" ;;
    # The mail server runs as nobody, who is not its own user: nss-wrapper gives it that name.
    exim) unpacked usr/sbin/exim4 exim4-daemon-light exim4-base libidn12 libnss-wrapper ;;
    pgbouncer) unpacked usr/sbin/pgbouncer pgbouncer libc-ares2 libevent-2.1-7 ;;
    haproxy) unpacked usr/sbin/haproxy haproxy liblua5.3-0 libopentracing-c-wrapper0 libopentracing1 ;;
    nginx) unpacked usr/sbin/nginx nginx ;;
    docker) docker_engine ;;
    podman) unpacked usr/bin/podman podman conmon crun libsubid4 libgpgme11 libassuan0 libglib2.0-0 libyajl2 ;;
    docker-registry) unpacked usr/bin/docker-registry docker-registry ;;
    fence-agents) fence_agents ;;
    nftables) program nft nftables ;;
    prometheus) unpacked usr/bin/promtool prometheus ;;
    alertmanager) unpacked usr/bin/prometheus-alertmanager prometheus-alertmanager ;;
    git-clients) program git && program ssh openssh-client && program gpg && program gpg-agent ;;
    sftp) program scp openssh-client && unpacked usr/lib/openssh/sftp-server openssh-sftp-server ;;
    sshd) unpacked usr/sbin/sshd openssh-server libwrap0 libnss-wrapper ;;
    kubectl) program kubectl kubernetes-client ;;
    postgresql) postgresql ;;
    seaweedfs) command -v weed >/dev/null 2>&1 || conda_forge seaweedfs weed 'put weed on PATH' seaweedfs ;;
    actionlint) command -v actionlint >/dev/null 2>&1 || conda_forge actionlint actionlint 'put actionlint on PATH' actionlint ;;
    helm) conda_forge helm helm 'put Helm 4 at .cache/conda/helm/bin/helm' kubernetes-helm=4 ;;
    flux) conda_forge flux flux 'put Flux 2.8 at .cache/conda/flux/bin/flux' flux=2.8 ;;
    # With the major version of Helm that Argo CD comes with.
    argocd) conda_forge argocd argocd 'put Argo CD 3.4 and Helm 3 into .cache/conda/argocd/bin' argocd-cli=3.4 kubernetes-helm=3 ;;
    redis-6.2 | redis-8 | valkey-9)
      conda_forge "$need" redis-server "put that server at .cache/conda/$need/bin/redis-server" "${need%-*}-server=${need#*-}"
      ;;
    apiserver) apiserver ;;
    kubelet) cluster_node ;;
    *) die "bootstrap: unknown need '$need'" ;;
  esac
done
