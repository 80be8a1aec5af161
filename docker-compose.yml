# A cluster in containers: three apiservers (members of one store) behind a load balancer, two schedulers, two
# controller-managers, three nodes with a Docker engine each, the cluster's DNS and a demo. See deploy/docker/README.md.
#
#   docker compose up                                      # or docker-compose; the demo is then on http://127.0.0.1:30080
#   docker compose exec -T demo cat /etc/wherry/own/outside/admin.kubeconfig > admin.kubeconfig
#   kubectl --kubeconfig admin.kubeconfig get nodes,pods -A -o wide
#   docker compose down -v                                 # removes everything
#
# Each image has `pull_policy: never`, because the project does not own wherry/ on Docker Hub. Compose 1.29 ignores that field, so
# the service that builds an image stands before the others that use it.

x-build-args: &build-args
  BASE: ${BASE:-node:24-bookworm-slim}
  NODE_BASE: ${NODE_BASE:-node:24-bookworm-slim}
  PROGRAMS: ${PROGRAMS:-made}

x-apiserver: &apiserver
  image: wherry/daemons:compose
  pull_policy: never
  restart: unless-stopped
  # The health check kills a daemon that hangs, which it could not do if the daemon were process 1.
  init: true
  # When all containers start at once, the members of the store still need enough CPU time for their heartbeats.
  cpu_shares: 4096
  depends_on:
    credentials: { condition: service_completed_successfully }
  environment:
    NODE_OPTIONS: --max-semi-space-size=8 --expose-gc
    # This resolver does not use Node's thread pool, which the store needs for its disk. The lookup of a missing peer can
    # take long.
    GRPC_NODE_USE_ALTERNATIVE_RESOLVER: 'true'
  healthcheck:
    test: [CMD, node, healthy.mjs, 'apiserver.mjs=https://127.0.0.1:6443/readyz']
    timeout: 150s
    interval: 10s
    retries: 12

x-controller-manager: &controller-manager
  image: wherry/daemons:compose
  pull_policy: never
  restart: unless-stopped
  init: true
  depends_on:
    credentials: { condition: service_completed_successfully }
  command: [controller-manager.mjs, --config=/etc/wherry/config/controller-manager.yaml]
  volumes: ['control-plane:/etc/wherry/own:ro']
  healthcheck:
    test: [CMD, node, healthy.mjs, 'controller-manager.mjs=https://127.0.0.1:10257/healthz']
    timeout: 150s
    interval: 10s
    retries: 12

x-scheduler: &scheduler
  image: wherry/daemons:compose
  pull_policy: never
  restart: unless-stopped
  init: true
  depends_on:
    credentials: { condition: service_completed_successfully }
  command: [scheduler.mjs, --config=/etc/wherry/config/scheduler.yaml]
  volumes: ['control-plane:/etc/wherry/own:ro']
  healthcheck:
    test: [CMD, node, healthy.mjs, 'scheduler.mjs=https://127.0.0.1:10259/healthz']
    timeout: 150s
    interval: 10s
    retries: 12

# The kubelets load br_netfilter from here. Docker itself no longer loads that module since version 27.3.
x-modules: &modules /lib/modules:/lib/modules:ro

x-node: &node
  image: wherry/node:compose
  pull_policy: never
  restart: unless-stopped
  depends_on:
    credentials: { condition: service_completed_successfully }
  command: ['--pod-network-backend=${POD_NETWORK:-host-gw}']
  privileged: true
  tmpfs: [/run]
  stop_grace_period: 15s
  healthcheck:
    test: [CMD, node, healthy.mjs, 'kubelet.mjs=http://127.0.0.1:10248/healthz', 'kube-proxy.mjs=http://127.0.0.1:10256/healthz']
    timeout: 150s
    interval: 10s
    retries: 12

services:
  # Creates the certificates and kubeconfigs, and exits.
  credentials:
    image: wherry/daemons:compose
    pull_policy: never
    build: { context: ., dockerfile: deploy/docker/Dockerfile, target: daemons, args: *build-args }
    command: [compose.mjs, credentials, apiserver-1, apiserver-2, apiserver-3, --, node-1, node-2, node-3]
    # Additional names and addresses in the apiserver certificates, separated by commas, for access from other hosts.
    environment: { API_PORT: '${API_PORT:-6443}', EXTRA_SANS: '${EXTRA_SANS:-}' }
    volumes:
      - control-plane:/credentials/control-plane
      - node-1-credentials:/credentials/node-1
      - node-2-credentials:/credentials/node-2
      - node-3-credentials:/credentials/node-3
      - admin:/credentials/admin
      # Only the first run allows the apiservers to create their stores.
      - apiserver-1:/credentials/apiserver-1
      - apiserver-2:/credentials/apiserver-2
      - apiserver-3:/credentials/apiserver-3

  apiserver-1:
    <<: *apiserver
    hostname: apiserver-1
    command: [apiserver.mjs, --config=/etc/wherry/config/apiserver.yaml, --etcd-name=apiserver-1, --require-store]
    volumes: ['control-plane:/etc/wherry/own:ro', 'apiserver-1:/var/lib/wherry']
  apiserver-2:
    <<: *apiserver
    hostname: apiserver-2
    command: [apiserver.mjs, --config=/etc/wherry/config/apiserver.yaml, --etcd-name=apiserver-2, --require-store]
    volumes: ['control-plane:/etc/wherry/own:ro', 'apiserver-2:/var/lib/wherry']
  apiserver-3:
    <<: *apiserver
    hostname: apiserver-3
    command: [apiserver.mjs, --config=/etc/wherry/config/apiserver.yaml, --etcd-name=apiserver-3, --require-store]
    volumes: ['control-plane:/etc/wherry/own:ro', 'apiserver-3:/var/lib/wherry']

  # Forwards connections to the apiservers, and to the demo on the nodes.
  load-balancer:
    image: wherry/daemons:compose
    pull_policy: never
    restart: unless-stopped
    depends_on:
      credentials: { condition: service_completed_successfully }
    command:
      - compose.mjs
      - balance
      - 6443=apiserver-1:6443,apiserver-2:6443,apiserver-3:6443/readyz
      - 30080=node-1:30080,node-2:30080,node-3:30080
    ports: ['${API_PORT:-6443}:6443', '${DEMO_PORT:-30080}:30080']
    healthcheck:
      test: [CMD, node, healthy.mjs, 'https://127.0.0.1:6443/readyz']
      interval: 10s
      retries: 12

  controller-manager-1: { <<: *controller-manager, hostname: controller-manager-1 }
  controller-manager-2: { <<: *controller-manager, hostname: controller-manager-2 }

  scheduler-1: { <<: *scheduler, hostname: scheduler-1 }
  scheduler-2: { <<: *scheduler, hostname: scheduler-2 }

  node-1:
    <<: *node
    hostname: node-1
    build: { context: ., dockerfile: deploy/docker/Dockerfile, target: node, args: *build-args }
    volumes: ['node-1-credentials:/etc/wherry/own:ro', 'node-1:/var/lib/wherry', *modules]
  node-2:
    <<: *node
    hostname: node-2
    volumes: ['node-2-credentials:/etc/wherry/own:ro', 'node-2:/var/lib/wherry', *modules]
  node-3:
    <<: *node
    hostname: node-3
    volumes: ['node-3-credentials:/etc/wherry/own:ro', 'node-3:/var/lib/wherry', *modules]

  # Deploys the cluster's DNS server and the demo, and is healthy as long as the demo responds. It can also run commands:
  # docker compose exec demo wherry get pods -A
  demo:
    image: wherry/daemons:compose
    pull_policy: never
    restart: unless-stopped
    depends_on:
      credentials: { condition: service_completed_successfully }
    command: [compose.mjs, demo, 'https://load-balancer:6443', 'http://load-balancer:30080', node-1, node-2, node-3]
    environment: { KUBECONFIG: /etc/wherry/own/admin.kubeconfig }
    volumes: ['admin:/etc/wherry/own:ro']
    healthcheck:
      test: [CMD, node, healthy.mjs, 'http://127.0.0.1:8080']
      interval: 10s
      retries: 18

volumes:
  control-plane:
  admin:
  apiserver-1:
  apiserver-2:
  apiserver-3:
  node-1:
  node-2:
  node-3:
  node-1-credentials:
  node-2-credentials:
  node-3-credentials:
