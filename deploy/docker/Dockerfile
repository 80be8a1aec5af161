# Builds two images: `daemons` contains Node and Wherry's programs, `node` also contains a Docker engine.
# The base images come from Docker Hub, or from deploy/docker/build-bases on hosts without a registry.
ARG BASE=node:24-bookworm-slim
ARG NODE_BASE=node:24-bookworm-slim

# PROGRAMS=made builds the programs from the sources. PROGRAMS=given copies them from .bundle, the output of
# `scripts/bundle .bundle`.
FROM ${BASE} AS programs
ARG PROGRAMS=made
COPY . /src
WORKDIR /src
RUN if [ "$PROGRAMS" = made ]; then scripts/bundle .bundle; fi

FROM ${BASE} AS daemons
COPY --from=programs /src/.bundle /opt/wherry
COPY deploy/docker/healthy.mjs /opt/wherry/lib/
COPY deploy/docker/config /etc/wherry/config
ENV NODE_OPTIONS="--max-semi-space-size=2 --expose-gc" MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=24576 PATH=/opt/wherry/bin:/usr/local/bin:/usr/bin:/bin
WORKDIR /opt/wherry/lib
ENTRYPOINT ["node"]

FROM ${NODE_BASE} AS node
RUN command -v dockerd >/dev/null || { apt-get update \
  && apt-get install -y --no-install-recommends docker.io ca-certificates iptables iproute2 conntrack rsync kmod tini procps \
  && rm -rf /var/lib/apt/lists/*; }
COPY --from=programs /src/.bundle /opt/wherry
COPY deploy/docker/healthy.mjs /opt/wherry/lib/
COPY deploy/docker/config /etc/wherry/config
ENV NODE_OPTIONS="--max-semi-space-size=2 --expose-gc" MALLOC_ARENA_MAX=1 PATH=/opt/wherry/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
WORKDIR /opt/wherry/lib
ENTRYPOINT ["tini", "-g", "--", "node", "compose.mjs", "node"]
