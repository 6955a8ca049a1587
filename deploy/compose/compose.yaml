# A trial on one machine: docker compose up. See docs/docker.md.
name: understudy

x-redis: &redis
  image: redis:8-alpine
  user: redis
  restart: unless-stopped
  environment:
    # Without quotes or backslashes. Redis takes it at its first start, and the controller applies a later change.
    REDISCLI_AUTH: &password ${REDIS_PASSWORD:-only-for-a-trial}
  # The config file is on the volume, where Redis can save its role in it.
  # With appendonly, Redis would ignore a dump.rdb that is already there.
  command:
    - sh
    - -ec
    - |
      umask 077
      case $$(ls -t dump.rdb *.aof */*.aof 2>/dev/null) in dump*) aof=no ;; *) aof=yes ;; esac
      [ -s redis.conf ] || printf 'appendonly %s\nrequirepass "%s"\n' $$aof "$$REDISCLI_AUTH" >redis.conf
      exec redis-server /data/redis.conf

services:
  redis-a:
    <<: *redis
    volumes: [redis-a:/data]

  redis-b:
    <<: *redis
    volumes: [redis-b:/data]

  controller:
    image: understudy
    build: ../..
    pull_policy: never
    init: true
    restart: unless-stopped
    entrypoint: [sh, /start-controller.sh]
    command: run --http 0.0.0.0:8080 --log-format text
    environment:
      REDIS_PASSWORD: *password
      # The controller remembers the previous passwords here, since it must log in to give the nodes a new one.
      RUNTIME_DIRECTORY: /data
      UNDERSTUDY_STATE_DIR: /data
      # With a repository, the controller keeps its copy of the groups on the volume.
      UNDERSTUDY_FILE: ${UNDERSTUDY_GIT:+/data}/groups
      UNDERSTUDY_GIT: ${UNDERSTUDY_GIT:-}
      UNDERSTUDY_GIT_BRANCH: ${UNDERSTUDY_GIT_BRANCH:-}
      UNDERSTUDY_GIT_PATH: ${UNDERSTUDY_GIT_PATH:-}
      UNDERSTUDY_GIT_SSH_KEY_FROM: ${UNDERSTUDY_GIT_SSH_KEY_FROM:-}
      UNDERSTUDY_GIT_KNOWN_HOSTS_FROM: ${UNDERSTUDY_GIT_KNOWN_HOSTS_FROM:-}
      UNDERSTUDY_GIT_TOKEN_FROM: ${UNDERSTUDY_GIT_TOKEN_FROM:-}
      UNDERSTUDY_GIT_CA_FROM: ${UNDERSTUDY_GIT_CA_FROM:-}
      UNDERSTUDY_GIT_SIGNERS_FROM: ${UNDERSTUDY_GIT_SIGNERS_FROM:-}
    # Mount the folder, not the file: an editor replaces the file, and the container would keep the old one.
    volumes: [./groups:/groups, ./start-controller.sh:/start-controller.sh:ro, controller:/data]
    ports: ["127.0.0.1:${UNDERSTUDY_WEB_PORT:-8080}:8080"]
    depends_on: &after
      redis-a: { condition: service_started }
      redis-b: { condition: service_started }
      permissions: { condition: service_completed_successfully }

  proxy:
    image: haproxy:lts-alpine
    restart: unless-stopped
    # The image's own signal would wait for the clients to disconnect.
    stop_signal: SIGTERM
    volumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro]
    ports: ["127.0.0.1:${UNDERSTUDY_PROXY_PORT:-6380}:6380"]
    depends_on: *after

  # Runs once. The other containers have users of their own, who cannot read a clone made with a umask of 077.
  permissions:
    image: redis:8-alpine
    network_mode: none
    entrypoint:
      [sh, -c, "cd /here && chmod a+rX groups groups/*.y*ml haproxy.cfg start-controller.sh || true"]
    volumes: [.:/here]

volumes:
  redis-a:
  redis-b:
  controller:
