# From the root of the repository: docker build -f deploy/Dockerfile -t piazza .
ARG BASE=docker.io/library/node:24-bookworm-slim

FROM ${BASE} AS build
WORKDIR /opt/piazza
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts
COPY tsconfig.json ./
COPY build build
COPY src src
# The laboratory of the dashboard runs the simulator.
COPY test test
RUN node --import tsx build/bundles.ts && chmod +x dist/*/main.js && npm prune --omit=dev --ignore-scripts

FROM ${BASE}
# The user of the images of Redis and Valkey, by both its names, and the client that their health checks call.
RUN for name in redis valkey; do \
    echo "$name:x:999:999::/data:/usr/sbin/nologin" >> /etc/passwd && echo "$name:x:999:" >> /etc/group; \
  done \
  && if ! command -v redis-cli; then \
    apt-get update && apt-get install -y --no-install-recommends redis-tools && rm -r /var/lib/apt/lists/*; \
  fi
WORKDIR /opt/piazza
COPY --from=build /opt/piazza/node_modules node_modules
COPY --from=build /opt/piazza/dist dist
COPY package.json LICENSE deploy/probe.js ./
COPY deploy/image deploy/image
# Any user may write to a new volume, since the chart and the compose file name their own.
RUN for name in piazza redis valkey; do ln -s /opt/piazza/deploy/image/server.sh /usr/local/bin/$name-server; done \
  && ln -sf /opt/piazza/deploy/image/entrypoint.sh /usr/local/bin/docker-entrypoint.sh \
  && ln -s /opt/piazza/deploy/image/valkey-cli.sh /usr/local/bin/valkey-cli \
  && ln -s /opt/piazza/dist/client/main.js /usr/local/bin/piazza-client \
  && ln -s /opt/piazza/dist/archive/main.js /usr/local/bin/piazza-archive \
  && ln -s /opt/piazza/probe.js /usr/local/bin/piazza-probe \
  && chmod +x probe.js deploy/image/*.sh \
  && mkdir -m 1777 /data && chown 999:999 /data

# That folder is writable also in a container that is read-only.
ENV PIAZZA_PROBE_FILE=/dev/shm/piazza-probe.json
WORKDIR /data
VOLUME /data
# Clients, HTTP, reads from the replica, Sentinel.
EXPOSE 6379 6459 16381 16879 26379
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["piazza-probe", "/readyz"]
ENTRYPOINT ["docker-entrypoint.sh"]
