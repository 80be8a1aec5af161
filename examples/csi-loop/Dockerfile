# Build it in the repository's root: docker build -t csi-loop:1 -f examples/csi-loop/Dockerfile .
FROM node:24-bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends xfsprogs && rm -rf /var/lib/apt/lists/*
WORKDIR /wherry
COPY . .
RUN npm ci --omit=dev --ignore-scripts --workspace=packages/client --workspace=packages/grpc
