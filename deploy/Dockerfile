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
WORKDIR /opt/piazza
COPY --from=build /opt/piazza/node_modules node_modules
COPY --from=build /opt/piazza/dist dist
COPY package.json LICENSE deploy/probe.js ./
RUN ln -s /opt/piazza/dist/server/main.js /usr/local/bin/piazza-server \
  && ln -s /opt/piazza/dist/client/main.js /usr/local/bin/piazza-client \
  && ln -s /opt/piazza/probe.js /usr/local/bin/piazza-probe \
  && chmod +x probe.js \
  && mkdir /data && chown 1000:1000 /data

# A number, so that Kubernetes can tell that it is not root.
USER 1000:1000
ENV PIAZZA_BIND=0.0.0.0 PIAZZA_DIR=/data
WORKDIR /data
VOLUME /data
# Clients, HTTP, reads from the replica, Sentinel.
EXPOSE 6379 6459 16381 26379
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["piazza-probe", "/readyz"]
ENTRYPOINT ["piazza-server"]
