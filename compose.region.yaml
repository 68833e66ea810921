# One region with three nodes that share a PostgreSQL database, behind a load balancer. Needs Docker 26 or newer.
#
#     echo "HONGYAN_APPS=my-app:$(openssl rand -hex 16)" > .env
#     echo "DATABASE_PASSWORD=$(openssl rand -hex 16)" >> .env
#     docker compose --file compose.region.yaml up --detach --build
#     docker compose --file compose.region.yaml exec node-1 hongyan status
#     docker compose --file compose.region.yaml exec node-1 hongyan token --user ann
#
# Chat page: http://localhost:8080/. Log in with a token. Stop or kill any node: its users continue on another one. The database has no
# standby here. See docs/region.md for a real setup.

x-node: &node
  # The service `certs` builds it.
  image: hongyan
  pull_policy: never
  depends_on:
    certs:
      condition: service_completed_successfully
    database:
      condition: service_healthy
  # Also after a restart of Docker. To drain a node for good, use `docker compose stop`.
  restart: unless-stopped
  stop_grace_period: 30s

x-environment: &environment
  HONGYAN_REGION: eu
  HONGYAN_APPS: ${HONGYAN_APPS:?add HONGYAN_APPS=key:secret to .env, see compose.region.yaml}
  HONGYAN_STORE_URL: postgres://hongyan:${DATABASE_PASSWORD:?add DATABASE_PASSWORD to .env, see compose.region.yaml}@database/hongyan
  HONGYAN_MESH_LISTEN: 0.0.0.0:7400
  HONGYAN_MESH_SEEDS: node-1:7400,node-2:7400,node-3:7400
  HONGYAN_MESH_PUBLIC_URL: http://localhost:8080
  HONGYAN_SESSIONS_DRAIN_TIMEOUT: "20"
  # Docker takes the address of the load balancer from these networks. The nodes publish no ports.
  HONGYAN_PROXY_TRUSTED: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16

services:
  database:
    image: postgres:17
    restart: unless-stopped
    environment:
      POSTGRES_USER: hongyan
      POSTGRES_PASSWORD: ${DATABASE_PASSWORD}
    healthcheck:
      test: pg_isready --host 127.0.0.1 --username hongyan
      interval: 2s
    volumes:
      - database:/var/lib/postgresql/data

  # Creates the certificate authority, in its own volume, and a certificate for each node. A node sees only its own key.
  certs:
    build: .
    image: hongyan
    restart: "no"
    network_mode: none
    entrypoint: ["/bin/sh", "-euc"]
    command:
      - |
        [ -f /data/ca.pem ] || hongyan certs init --dir /data
        for node in node-1 node-2 node-3; do
          [ -f /data/$$node.pem ] || hongyan certs issue --node $$node --dir /data
          mkdir -p /certs/$$node
          cp -p /data/ca.pem /data/$$node.pem /data/$$node.key /certs/$$node/
        done
    healthcheck:
      disable: true
    volumes:
      - authority:/data
      - certs:/certs

  node-1:
    <<: *node
    environment:
      <<: *environment
      HONGYAN_NODE: node-1
      HONGYAN_MESH_ADVERTISE: node-1:7400
    volumes:
      - node-1:/data
      - type: volume
        source: certs
        target: /certs
        read_only: true
        volume:
          subpath: node-1

  node-2:
    <<: *node
    environment:
      <<: *environment
      HONGYAN_NODE: node-2
      HONGYAN_MESH_ADVERTISE: node-2:7400
    volumes:
      - node-2:/data
      - type: volume
        source: certs
        target: /certs
        read_only: true
        volume:
          subpath: node-2

  node-3:
    <<: *node
    environment:
      <<: *environment
      HONGYAN_NODE: node-3
      HONGYAN_MESH_ADVERTISE: node-3:7400
    volumes:
      - node-3:/data
      - type: volume
        source: certs
        target: /certs
        read_only: true
        volume:
          subpath: node-3

  load-balancer:
    # `resolve` needs 1.27.3 or newer.
    image: nginx:1.28
    restart: unless-stopped
    depends_on: [node-1, node-2, node-3]
    ports:
      - "127.0.0.1:8080:80"
    configs:
      - source: load-balancer
        target: /etc/nginx/conf.d/default.conf

configs:
  load-balancer:
    content: |
      # Docker's name server. Names are looked up while nginx runs, so a node can be down or get another address.
      resolver 127.0.0.11 valid=2s ipv6=off;
      upstream nodes {
        zone nodes 64k;
        server node-1:8080 resolve max_fails=1 fail_timeout=5s;
        server node-2:8080 resolve max_fails=1 fail_timeout=5s;
        server node-3:8080 resolve max_fails=1 fail_timeout=5s;
      }
      server {
        listen 80;
        location / {
          proxy_pass http://nodes;
          proxy_http_version 1.1;
          proxy_set_header Upgrade $$http_upgrade;
          proxy_set_header Connection "upgrade";
          proxy_set_header Host $$http_host;
          proxy_set_header X-Forwarded-For $$remote_addr;
          client_max_body_size 0;
          proxy_request_buffering off;
          proxy_connect_timeout 1s;
          proxy_read_timeout 120s;
          proxy_next_upstream error timeout http_503;
        }
      }

volumes:
  database:
  authority:
  certs:
  node-1:
  node-2:
  node-3:
