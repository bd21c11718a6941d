# Three machines on one host, to try failovers. Each takes every command: at localhost:6379, 6380 and 6381.
#
#   PIAZZA_PASSWORD=… docker compose -f deploy/compose.yaml up --build
name: piazza

x-machine: &machine
  image: piazza
  pull_policy: never
  depends_on:
    secret:
      condition: service_completed_successfully
  environment:
    PIAZZA_SERVERS: piazza-1,piazza-2,piazza-3
    PIAZZA_SECRET_FILE: /run/piazza/secret
    PIAZZA_PASSWORD: ${PIAZZA_PASSWORD:?set a password for clients}
  user: '1000:1000'
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  mem_limit: 1g
  restart: unless-stopped
  # A stop takes as long as its last dump. The server itself limits the rest.
  stop_grace_period: 1h

services:
  # Makes the secret of the servers once. A file of the host would belong to another user.
  secret:
    image: piazza
    pull_policy: build
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    user: '1000:1000'
    entrypoint: [sh, -c, 'umask 077; test -s secret || head -c 32 /dev/urandom | base64 > secret']
    healthcheck:
      disable: true
    volumes: ['secret:/data']

  piazza-1:
    <<: *machine
    hostname: piazza-1
    ports: ['127.0.0.1:6379:6379', '127.0.0.1:6459:6459']
    volumes: ['data-1:/data', 'secret:/run/piazza:ro']

  piazza-2:
    <<: *machine
    hostname: piazza-2
    ports: ['127.0.0.1:6380:6379', '127.0.0.1:6460:6459']
    volumes: ['data-2:/data', 'secret:/run/piazza:ro']

  piazza-3:
    <<: *machine
    hostname: piazza-3
    ports: ['127.0.0.1:6381:6379', '127.0.0.1:6461:6459']
    volumes: ['data-3:/data', 'secret:/run/piazza:ro']

volumes:
  secret:
  data-1:
  data-2:
  data-3:
