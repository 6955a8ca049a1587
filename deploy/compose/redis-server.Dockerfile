# Adds the redis-server of the nodes' image to the controller's, which loads backups with it. See docs/docker.md.
ARG REDIS_IMAGE=redis:8-alpine
FROM ${REDIS_IMAGE} AS redis

FROM understudy
USER root
COPY --from=redis / /opt/redis
# It runs with its own loader and libraries, because its image may be built on another C library.
RUN first() { find /opt/redis -type f -name "$1" | grep -m 1 .; } \
 && loader=$(first 'ld-musl-*.so.1' || first 'ld-linux*') \
 && server=$(first redis-server) \
 && libraries=$(printf %s: /opt/redis/lib /opt/redis/usr/lib /opt/redis/usr/lib/*-linux-gnu) \
 && printf '#!/bin/sh\nexec %s --library-path "%s" %s "$@"\n' "$loader" "${libraries%:}" "$server" \
    >/usr/local/bin/redis-server \
 && chmod 755 /usr/local/bin/redis-server
USER 65532:65532
RUN redis-server --version
