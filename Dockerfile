# syntax=docker/dockerfile:1

# Build:       docker build -t hongyan .
# Run:         docker run -p 8080:8080 -v hongyan:/data hongyan
# App secret:  docker exec CONTAINER hongyan app list --show-secret
#
# Configure the node with environment variables (-e HONGYAN_NODE=eu-1) or a file (HONGYAN_CONFIG), not with arguments. The health
# check and `docker exec` then use the same configuration. docs/containers.md explains users, memory and backups.

ARG BASE=debian:bookworm-slim
# `build` compiles the program. `trained` takes twice as long, and makes the faster program of the releases (scripts/build-dist.sh).
# `prebuilt` takes it from the context: the file `hongyan`, and the directory `licenses` that scripts/package/notices.sh writes.
ARG PROGRAM=build

FROM rust:1-slim-bookworm AS source
# aws-lc-rs, the cryptography library of rustls, contains C code.
RUN apt-get update \
    && apt-get install --yes --no-install-recommends cmake g++ make \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /src
COPY . .

FROM source AS build
# The cache mounts speed up later builds. They are not part of the image, so the binary is copied to /out.
RUN --mount=type=cache,target=/usr/local/cargo/registry \
    --mount=type=cache,target=/src/target \
    AWS_LC_SYS_NO_JITTER_ENTROPY=0 cargo build --profile dist --locked --bin hongyan \
    && install -D --strip target/dist/hongyan /out/hongyan \
    && bash scripts/package/notices.sh /out/licenses

FROM source AS trained
RUN rustup component add llvm-tools \
    && program=$(bash scripts/build-dist.sh) \
    && install -D --strip "$program" /out/hongyan \
    && bash scripts/package/notices.sh /out/licenses

FROM scratch AS prebuilt
COPY hongyan /out/hongyan
COPY licenses /out/licenses

FROM ${PROGRAM} AS program

FROM ${BASE}
# For TLS to databases, push services, webhooks and buckets.
RUN test -s /etc/ssl/certs/ca-certificates.crt \
    || { apt-get update && apt-get install --yes --no-install-recommends ca-certificates && rm -rf /var/lib/apt/lists/*; }
# OpenShift runs the image as an arbitrary user in group 0.
RUN groupadd --system --gid 10001 hongyan \
    && useradd --system --uid 10001 --gid hongyan --home-dir /data --shell /usr/sbin/nologin hongyan \
    && install --directory --owner=hongyan --group=0 --mode=0770 /data /certs /backups
COPY --from=program /out/hongyan /usr/local/bin/hongyan
COPY --from=program /out/licenses /usr/share/doc/hongyan/licenses
# These override a configuration file, and the log says so. An empty variable lets the file count.
ENV HONGYAN_LISTEN=0.0.0.0:8080 \
    HONGYAN_DATA=/data \
    HONGYAN_MESH_CERTS=/certs \
    HONGYAN_SESSIONS_DRAIN_TIMEOUT=8
# A number, so that Kubernetes can verify `runAsNonRoot`.
USER 10001:10001
WORKDIR /data
VOLUME /data
EXPOSE 8080
# This checks liveness, not readiness, so a draining node is not restarted.
HEALTHCHECK --interval=10s --timeout=6s --start-period=30s --retries=3 CMD ["hongyan", "health"]
# SIGTERM drains the node. HONGYAN_SESSIONS_DRAIN_TIMEOUT is 8 s, because `docker stop` kills the process after 10 s.
STOPSIGNAL SIGTERM
ENTRYPOINT ["hongyan"]
CMD ["serve"]
