# Three regions on one machine. Each is a container, and they are linked over QUIC. Needs Docker 26 or newer.
#
#     echo "HONGYAN_APPS=my-app:$(openssl rand -hex 16)" > .env
#     docker compose up --detach --build
#     docker compose exec eu hongyan status
#     docker compose exec eu hongyan token --user ann
#
# Chat pages: http://localhost:8080/ (eu), 8081 (us), 8082 (ap). Log in with a token. `docker compose stop ap` drains ap, and
# `docker compose kill ap` simulates a crash. The README leads to the setup on three machines.

services:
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
        for node in eu-1 us-1 ap-1; do
          [ -f /data/$$node.pem ] || hongyan certs issue --node $$node --dir /data
          mkdir -p /certs/$$node
          cp -p /data/ca.pem /data/$$node.pem /data/$$node.key /certs/$$node/
        done
    healthcheck:
      disable: true
    volumes:
      - authority:/data
      - certs:/certs

  eu:
    # The service `certs` builds it.
    image: hongyan
    pull_policy: never
    depends_on:
      certs:
        condition: service_completed_successfully
    # Also after a restart of Docker. To drain a node for good, use `docker compose stop`.
    restart: unless-stopped
    # Longer than the drain timeout below.
    stop_grace_period: 30s
    environment:
      HONGYAN_NODE: eu-1
      HONGYAN_REGION: eu
      HONGYAN_APPS: ${HONGYAN_APPS:?add HONGYAN_APPS=key:secret to .env, see compose.yaml}
      HONGYAN_MESH_LISTEN: 0.0.0.0:7400
      HONGYAN_MESH_ADVERTISE: eu:7400
      HONGYAN_MESH_SEEDS: eu:7400,us:7400,ap:7400
      HONGYAN_MESH_PUBLIC_URL: http://localhost:8080
      HONGYAN_SESSIONS_DRAIN_TIMEOUT: "20"
    ports:
      - "127.0.0.1:8080:8080"
    volumes:
      - eu:/data
      - type: volume
        source: certs
        target: /certs
        read_only: true
        volume:
          subpath: eu-1

  us:
    # The service `certs` builds it.
    image: hongyan
    pull_policy: never
    depends_on:
      certs:
        condition: service_completed_successfully
    # Also after a restart of Docker. To drain a node for good, use `docker compose stop`.
    restart: unless-stopped
    # Longer than the drain timeout below.
    stop_grace_period: 30s
    environment:
      HONGYAN_NODE: us-1
      HONGYAN_REGION: us
      HONGYAN_APPS: ${HONGYAN_APPS:?add HONGYAN_APPS=key:secret to .env, see compose.yaml}
      HONGYAN_MESH_LISTEN: 0.0.0.0:7400
      HONGYAN_MESH_ADVERTISE: us:7400
      HONGYAN_MESH_SEEDS: eu:7400,us:7400,ap:7400
      HONGYAN_MESH_PUBLIC_URL: http://localhost:8081
      HONGYAN_SESSIONS_DRAIN_TIMEOUT: "20"
    ports:
      - "127.0.0.1:8081:8080"
    volumes:
      - us:/data
      - type: volume
        source: certs
        target: /certs
        read_only: true
        volume:
          subpath: us-1

  ap:
    # The service `certs` builds it.
    image: hongyan
    pull_policy: never
    depends_on:
      certs:
        condition: service_completed_successfully
    # Also after a restart of Docker. To drain a node for good, use `docker compose stop`.
    restart: unless-stopped
    # Longer than the drain timeout below.
    stop_grace_period: 30s
    environment:
      HONGYAN_NODE: ap-1
      HONGYAN_REGION: ap
      HONGYAN_APPS: ${HONGYAN_APPS:?add HONGYAN_APPS=key:secret to .env, see compose.yaml}
      HONGYAN_MESH_LISTEN: 0.0.0.0:7400
      HONGYAN_MESH_ADVERTISE: ap:7400
      HONGYAN_MESH_SEEDS: eu:7400,us:7400,ap:7400
      HONGYAN_MESH_PUBLIC_URL: http://localhost:8082
      HONGYAN_SESSIONS_DRAIN_TIMEOUT: "20"
    ports:
      - "127.0.0.1:8082:8080"
    volumes:
      - ap:/data
      - type: volume
        source: certs
        target: /certs
        read_only: true
        volume:
          subpath: ap-1

volumes:
  authority:
  certs:
  eu:
  us:
  ap:
