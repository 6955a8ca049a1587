# A trial on one machine: docker compose up. See docs/docker.md.
name: understudy

x-redis: &redis
  image: redis:8-alpine
  user: redis
  restart: unless-stopped
  depends_on:
    permissions: { condition: service_completed_successfully }
  # The config file is on the volume, where Redis can save its role in it.
  # With appendonly, Redis ignores dump.rdb, so a server that has one needs a complete AOF first.
  # Without force, Redis would ignore a stop while it writes that AOF, and be killed before it saves.
  command:
    - sh
    - -ec
    - |
      umask 077
      case $$(ls -t dump.rdb appendonly.aof */*.aof 2>/dev/null) in dump*) aof=no ;; *) aof=yes ;; esac
      if [ ! -s redis.conf ]; then
        password=$$(cat /password/redis)
        printf 'appendonly %s\nrequirepass "%s"\n' $$aof "$$password" >redis.conf
      fi
      complete=$$(find . -maxdepth 2 -size +0 ! -name 'temp-*' '(' -name '*.manifest' -o -name appendonly.aof ')' || :)
      [ ! -e dump.rdb ] || [ -n "$$complete" ] || sed -i 's/^appendonly yes$$/appendonly no/' redis.conf
      exec redis-server /data/redis.conf --shutdown-on-sigterm force

services:
  redis-a:
    <<: *redis
    volumes: [redis-a:/data, password:/password:ro]

  redis-b:
    <<: *redis
    volumes: [redis-b:/data, password:/password:ro]

  controller:
    image: understudy
    build: ../..
    pull_policy: never
    init: true
    restart: unless-stopped
    entrypoint: [sh, /usr/local/sbin/understudy]
    command: run --http 0.0.0.0:8080 --log-format text
    environment:
      # Optional, and without quotes or backslashes. The controller gives a changed one to the servers.
      REDIS_PASSWORD: &password ${REDIS_PASSWORD:-}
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
    volumes:
      # Mount the folder, not the file: an editor replaces the file, and the container would keep the old one.
      - ./groups:/groups
      - ./start-controller.sh:/usr/local/sbin/understudy:ro
      - controller:/data
      - password:/password:ro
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

  # Runs once, before the others. It makes the clone readable for them, and generates the password.
  permissions:
    image: redis:8-alpine
    network_mode: none
    working_dir: /here
    entrypoint: [sh, prepare.sh]
    environment:
      REDIS_PASSWORD: *password
      UNDERSTUDY_GIT: ${UNDERSTUDY_GIT:-}
    volumes:
      - .:/here
      - password:/password
      - redis-a:/volumes/redis-a:ro
      - redis-b:/volumes/redis-b:ro
      - controller:/volumes/controller:ro

volumes:
  redis-a:
  redis-b:
  controller:
  password:
