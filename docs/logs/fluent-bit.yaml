# Values for the chart fluent-bit-collector: it sends the logs of all containers to Loki. See docs/logs.md.
tolerations:
  - { key: node-role.kubernetes.io/control-plane, effect: NoSchedule }

hostVolumes:
  - name: logs
    hostPath: { path: /var/log }
    mountPath: /var/log
  # Remove this volume if no node has Docker.
  - name: docker-logs
    hostPath: { path: /var/lib/docker/containers, type: DirectoryOrCreate }
    mountPath: /var/lib/docker/containers

# Read positions and unsent lines stay on the node when the pod is replaced.
storage: { enabled: true, hostPath: /var/lib/fluent-bit }

config:
  service:
    scheduler.cap: 60 # The longest pause between two attempts to reach Loki, in seconds.
  pipeline:
    inputs:
      - name: tail
        path: /var/log/containers/*.log
        tag: kube.*
        multiline.parser: docker, cri
        read_from_head: true
        refresh_interval: 5
        skip_long_lines: true
        storage.type: filesystem
        db: ${STORAGE_PATH}/tail.db
    filters:
      - name: kubernetes
        match: kube.*
    outputs:
      - name: loki
        match: kube.*
        host: loki
        labels: >-
          namespace=$kubernetes['namespace_name'],
          pod=$kubernetes['pod_name'],
          container=$kubernetes['container_name'],
          app=$kubernetes['labels']['app']
        remove_keys: kubernetes, stream, time, _p
        drop_single_key: raw
        retry_limit: no_limits
        storage.total_limit_size: 500M
