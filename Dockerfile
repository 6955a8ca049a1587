# The controller as an image: docker build -t registry.invalid/understudy:0.9.0 .
ARG NODE_IMAGE=node:26-bookworm-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /opt/understudy
COPY .npmrc package.json package-lock.json ./
# Not npm ci: it refuses a lockfile written where a registry lacks other platforms' optional binaries.
# No package may run a script of its own. The optional packages would bring a second Node.
# The generated Kubernetes APIs are never loaded: see controller/adapters/stores/kubernetes/kube-library.ts.
RUN npm install --no-save --omit=dev --omit=optional --ignore-scripts --loglevel=error \
 && (cd node_modules/@kubernetes/client-node/dist/gen && rm -r apis models types) \
 && find node_modules -type d \( -name .github -o -name test -o -name tests \) -prune -exec rm -rf {} + \
 && find node_modules -type f \( -name '*.d.*ts' -o -name '*.map' -o -name '*.md' -o -name '.*' \) -delete \
 && find node_modules -type d -empty -delete \
 && rm -rf node_modules/.bin node_modules/.cache
COPY . ./
# An older clone on Windows has CRLF in its scripts, and keeps that until a file changes.
RUN node deploy/release/unused-sources.ts >unused \
 && xargs -0 -a unused rm -r unused deploy/release .dockerignore .npmrc package-lock.json \
 && find controller crd reconcilers -type d -empty -delete \
 && find deploy -type f -exec sed -i 's/\r$//' {} + \
 && chmod -R u=rwX,go=rX . && mkdir -m 1777 .cache
# What Node makes of the TypeScript, for starts that are quicker by half a second and need nothing to write to. Node
# keeps it by user and flags: they must be those of the image. Both starts end at once, for want of anything to do.
USER 65532:65532
ENV NODE_COMPILE_CACHE=/opt/understudy/.cache/node-compile
RUN for words in '--file /dev/null' '--kubernetes --kubeconfig /dev/null'; do \
      timeout 60 node --disable-warning=ExperimentalWarning --max-semi-space-size=16 controller/main.ts run $words 2>/dev/null; \
    done; test -d "$NODE_COMPILE_CACHE"
USER root
RUN chown -R 0:0 .cache && chmod -R u=rwX,go=rX .cache

FROM ${NODE_IMAGE}
# Backups are verified by loading them into a server. Debian's redis-server is a link to this binary.
# The other packages are for run --git. OpenSSH needs a name for its user: libnss-wrapper gives one to any other uid.
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends redis-tools git openssh-client ca-certificates gpg libnss-wrapper \
 && echo understudy:x:65532:65532::/:/usr/sbin/nologin >>/etc/passwd \
 && rm -rf /var/lib/apt/lists/* \
 && ln -s redis-check-rdb /usr/bin/redis-server \
 && ln -s /opt/understudy/deploy/understudy /usr/local/bin/understudy
# A volume that is mounted here takes this owner.
RUN install -d -o 65532 -g 65532 /data
# The threads: see deploy/understudy.
ENV NODE_ENV=production NODE_COMPILE_CACHE=/opt/understudy/.cache/node-compile UV_THREADPOOL_SIZE=64
WORKDIR /opt/understudy
# All of it is root's: the program cannot change itself.
COPY --from=build /opt/understudy ./
# Not a name: Kubernetes has to see that it is not root.
USER 65532:65532
EXPOSE 8080
# No shell in between: SIGTERM reaches Node.
ENTRYPOINT ["node", "--disable-warning=ExperimentalWarning", "--max-semi-space-size=16", "/opt/understudy/controller/main.ts"]
CMD ["--help"]
