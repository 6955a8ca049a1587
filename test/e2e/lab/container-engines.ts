/** Installs Docker, Compose and Podman on a lab host. Needs `sh deploy/bootstrap.sh docker podman`. */
import { join } from 'node:path';
import { repository } from '../../support/repository.ts';
import { run } from './command.ts';
import type { Lab } from './lab.ts';
import { shell } from './shell.ts';

const programs = [
  'usr/bin/{docker,docker-init,tini-static,containerd,containerd-shim-runc-v2,podman,conmon,crun}',
  'usr/sbin/dockerd',
  'usr/lib/*/lib{subid,gpgme,assuan,glib-2.0,yajl}.so.*',
];

/** A lab host gives no keyring and no device filter, so the runtime asks for neither. Control groups are the real ones. */
const runtime = `#!/bin/sh
for word; do
  # Docker sends the limits again when it changes a restart policy.
  [ "$word" != update ] || exit 0
  [ "\${last-}" != --bundle ] || /opt/node/bin/node -e '
    const spec = require(process.argv[1]);
    delete spec.linux.resources;
    fs.writeFileSync(process.argv[1], JSON.stringify(spec));' "$word/config.json"
  shift
  last=$word
  set -- "$@" "$word"
  [ "$word" != create ] || set -- "$@" --no-new-keyring
done
exec /usr/bin/crun "$@"
`;

const installation = String.raw`cat >/usr/local/sbin/runc; chmod +x /usr/local/sbin/runc; ldconfig
  mkdir -p /etc/docker /etc/containers /usr/lib/docker/cli-plugins /var/lib/image/bin
  mv /docker-compose /usr/lib/docker/cli-plugins
  echo '{"iptables": false, "bridge": "none", "ip-forward": false, "storage-driver": "vfs"}' >/etc/docker/daemon.json
  printf '%s\n' '[Service]' Type=notify Delegate=yes KillMode=process ExecStart=/usr/sbin/dockerd \
    '[Install]' WantedBy=multi-user.target >/etc/systemd/system/docker.service
  systemctl enable --now docker
  printf '%s\n' '[engine]' 'runtime="/usr/local/sbin/runc"' 'events_logger="none"' 'init_path="/usr/bin/tini-static"' \
    '[containers]' 'default_sysctls=[]' 'pids_limit=0' '[network]' 'network_backend="cni"' >/etc/containers/containers.conf
  printf '%s\n' '[storage]' 'driver="vfs"' 'runroot="/run/containers"' 'graphroot="/var/lib/containers"' >/etc/containers/storage.conf
  echo '{"default": [{"type": "insecureAcceptAnything"}]}' >/etc/containers/policy.json
  cp /bin/{bash,cat,sleep} /var/lib/image/bin
  ldd /bin/bash | grep -oP '\s\K/\S+' | xargs cp -L --parents -t /var/lib/image`;

export async function installEngines(lab: Lab, node: string): Promise<void> {
  const copy = `set -o pipefail; cd debian; tar -c ${programs.join(' ')} -C "$1" docker-compose | "\${@:2}"`;
  const cache = join(repository, '.cache');
  const unpack = lab.sshArgv(node, ['tar -C / -x --no-overwrite-dir']);
  await run(['bash', '-c', `cd "$0"; ${copy}`, cache, join(cache, 'conda/compose/bin'), ...unpack]);
  await shell(lab, node, installation, runtime);
}

/** Gives both engines the image `bot`, which runs `script` in Bash. */
export async function importBot(lab: Lab, node: string, script: string): Promise<void> {
  const imports = `cat >/var/lib/image/bot.sh
    for engine in docker podman; do tar -C /var/lib/image -c . | $engine import -c 'CMD ["/bin/bash", "/bot.sh"]' - bot; done`;
  await shell(lab, node, imports, script);
}

/** Gives Docker the image `redis-bot`: that of `importBot`, with the host's Redis. */
export async function importRedisBot(lab: Lab, node: string): Promise<void> {
  const imports = String.raw`cp -a /var/lib/image /var/lib/redis-image; cp -L /usr/bin/redis-server /var/lib/redis-image/bin
    ldd /usr/bin/redis-server | grep -oP '\s\K/\S+' | xargs cp -L --parents -t /var/lib/redis-image
    tar -C /var/lib/redis-image -c . | docker import - redis-bot`;
  await shell(lab, node, imports);
}
