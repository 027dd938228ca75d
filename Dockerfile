# Builds and runs one node. The data directory is a volume; inside the container the ports are the standard ones.

# All but the binary; docker/Dockerfile.prebuilt puts one in without building it.
FROM debian:bookworm-slim AS runtime
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates curl \
 && rm -rf /var/lib/apt/lists/* \
 && groupadd --system --gid 999 mailnode \
 && useradd --system --uid 999 --gid 999 --home-dir /var/lib/mailnode --no-create-home mailnode \
 && install -d -o mailnode -g mailnode -m 0700 /var/lib/mailnode /var/lib/mailnode-invitations /var/lib/mailnode-cluster \
    /var/backups/mailnode
COPY docker/node.sh /usr/local/bin/mailnode-in-compose
# Docker lets every user of a container open ports below 1024.
USER mailnode
# The marker is in the container, not in the volume: the same container with an empty directory in the volume's place is an error, a
# new container on a new volume is a new node.
ENV MAILNODE_DATA=/var/lib/mailnode MAILNODE_PORT_OFFSET=0 MAILNODE_CLUSTER_MARKER=/var/lib/mailnode-cluster/marker
VOLUME /var/lib/mailnode
EXPOSE 25 465 587 143 993 110 995 4190 80 443 7025/udp
STOPSIGNAL SIGTERM
# A witness is never ready for clients, and has only the metrics port.
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s CMD curl -fsS http://127.0.0.1/readyz \
 || { test -e "$MAILNODE_DATA/witness" && curl -fsS http://127.0.0.1:7024/healthz; } || exit 1
ENTRYPOINT ["mailnode"]

# The manifests and cargo's settings alone: while they do not change, RocksDB and the other dependencies come from Docker's cache.
FROM rust:1.100.1-bookworm AS manifests
COPY . /src
RUN /src/docker/skeleton.sh /skeleton

# The webmail page: the compiler's image has no Node.
FROM node:26-bookworm-slim AS page
WORKDIR /ui
COPY web/ui/package.json web/ui/package-lock.json ./
RUN npm ci --no-audit --no-fund
COPY web/ui .
RUN npm run build

FROM rust:1.100.1-bookworm AS build
RUN apt-get update \
 && apt-get install -y --no-install-recommends clang libclang-dev g++ \
 && rm -rf /var/lib/apt/lists/*
ENV CARGO_INCREMENTAL=0
WORKDIR /src
COPY --from=manifests /skeleton .
RUN cargo build --release --locked -p node
COPY . .
COPY --from=page /ui/dist /page
ENV MAILNODE_PAGE_DIST=/page
# Cargo goes by times, and the files may be older than the empty ones that were built.
RUN find . -path ./target -prune -o -name '*.rs' -exec touch {} + \
 && cargo build --release --locked -p node \
 && cp target/release/mailnode /usr/local/bin/mailnode

FROM runtime
COPY --from=build /usr/local/bin/mailnode /usr/local/bin/mailnode
