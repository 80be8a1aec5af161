# Values for the chart loki: one pod, which keeps the logs on a volume for 14 days. See docs/logs.md.
deploymentMode: Monolithic
singleBinary:
  replicas: 1
  persistence: { size: 10Gi }

loki:
  auth_enabled: false
  analytics: { reporting_enabled: false }
  commonConfig: { replication_factor: 1 }
  storage: { type: filesystem }
  schemaConfig:
    configs:
      - from: '2026-01-01'
        schema: v13
        store: tsdb
        object_store: filesystem
        index: { prefix: index_, period: 24h }
  limits_config: { retention_period: 14d }
  compactor: { retention_enabled: true, delete_request_store: filesystem }

# A small cluster needs none of these parts.
backend: { replicas: 0 }
read: { replicas: 0 }
write: { replicas: 0 }
chunksCache: { enabled: false }
resultsCache: { enabled: false }
gateway: { enabled: false }
lokiCanary: { enabled: false }
test: { enabled: false }
sidecar:
  rules: { enabled: false }
