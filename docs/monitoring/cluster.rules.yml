# Alerts for a Wherry cluster. They need the jobs of prometheus.yaml or of kube-prometheus-stack.yaml in this folder.
groups:
  - name: targets
    rules:
      - alert: DaemonDown
        expr: up{job=~"apiserver|etcd|kube-controller-manager|kube-scheduler|kubelet|kube-proxy|coredns"} == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} on {{ $labels.instance }} does not answer.'
      - alert: DaemonMissing
        expr: |
          absent(up{job="apiserver"}) or absent(up{job="kube-controller-manager"}) or absent(up{job="kube-scheduler"})
            or absent(up{job="kubelet"})
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: Prometheus finds no {{ $labels.job }}.
      - alert: DaemonRestartsOften
        expr: changes(process_start_time_seconds{job=~"apiserver|kube-controller-manager|kube-scheduler|kubelet|kube-proxy|coredns"}[30m]) > 3
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.job }} on {{ $labels.instance }} has started {{ $value }} times in half an hour.'

  - name: apiserver
    rules:
      - alert: CertificateExpires
        expr: wherry_certificate_expiration_timestamp_seconds - time() < 30 * 24 * 3600
        labels: { severity: warning }
        annotations:
          summary: The certificate {{ $labels.subject }} in {{ $labels.file }} expires within 30 days.
      - alert: ApiserverErrors
        expr: |
          sum(rate(apiserver_request_total{job="apiserver", code=~"5.."}[5m]))
            > 0.03 * sum(rate(apiserver_request_total{job="apiserver"}[5m]))
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: More than 3 % of the requests fail.
      - alert: ApiserverSlow
        expr: |
          histogram_quantile(0.99, sum by (le, verb) (
            rate(apiserver_request_sli_duration_seconds_bucket{job="apiserver", verb!="WATCH", subresource!~"proxy|attach|log|exec|portforward"}[5m])
          )) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The slowest {{ $labels.verb }} requests take {{ $value | humanizeDuration }}.
      - alert: ApiserverOverloaded
        expr: |
          sum(rate(apiserver_request_terminations_total{job="apiserver"}[10m]))
            > 0.2 * sum(rate(apiserver_request_total{job="apiserver"}[10m]))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The apiserver refuses {{ $value }} requests per second to protect itself.
      - alert: ClientCertificateExpires
        expr: |
          histogram_quantile(0.01, sum by (le) (rate(apiserver_client_certificate_expiration_seconds_bucket{job="apiserver"}[5m])))
            < 7 * 24 * 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The certificate of a client expires within a week.
      - alert: ApiGroupUnavailable
        expr: max by (name) (aggregator_unavailable_apiservice{job="apiserver"}) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The server of the API {{ $labels.name }} does not answer.
      - alert: ClientErrors
        expr: |
          sum by (job, instance) (rate(rest_client_requests_total{code=~"5..|<error>"}[5m]))
            > 0.05 * sum by (job, instance) (rate(rest_client_requests_total[5m]))
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Requests of {{ $labels.job }} on {{ $labels.instance }} to the apiserver fail.

  - name: store
    rules:
      - alert: StoreWithoutLeader
        expr: etcd_server_has_leader{job="etcd"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The store on {{ $labels.instance }} has no leader, so nothing can be written.
      # An apiserver that is down leaves the Service "kubernetes", so DaemonDown has no target to report.
      - alert: StoreMemberDown
        expr: sum by (To) (rate(etcd_network_peer_sent_failures_total{job="etcd"}[2m])) > 0.01
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The member {{ $labels.To }} of the store does not answer. Run "wherry status" on a control plane.
      - alert: StoreLeaderChanges
        expr: increase(etcd_server_leader_changes_seen_total{job="etcd"}[15m]) > 3
        labels: { severity: warning }
        annotations:
          summary: The store has changed its leader {{ $value }} times in 15 minutes.
      - alert: StoreDiskSlow
        expr: |
          histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd"}[5m])) > 0.5
            or histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket{job="etcd"}[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} needs {{ $value | humanizeDuration }} for a write.
      - alert: StoreAlmostFull
        expr: etcd_mvcc_db_total_size_in_bytes{job="etcd"} > 0.8 * etcd_server_quota_backend_bytes{job="etcd"}
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The store on {{ $labels.instance }} has reached 80 % of its quota.
      - alert: StoreWritesFail
        expr: rate(etcd_server_proposals_failed_total{job="etcd"}[15m]) > 1
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} writes per second fail in the store on {{ $labels.instance }}.'

  - name: controllers
    rules:
      - alert: ControllerBehind
        expr: |
          histogram_quantile(0.99, sum by (le, name) (rate(workqueue_queue_duration_seconds_bucket{job="kube-controller-manager"}[5m])))
            > 10
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Objects wait longer than ten seconds for the controller {{ $labels.name }}.
      # The time of the warning depends on the lifetime of the certificate, and is the same as in "wherry why".
      - alert: IngressCertificateExpires
        expr: |
          max by (secret_namespace, secret_name) (
            wherry_ingress_certificate_expiration_timestamp_seconds and wherry_ingress_certificate_warning_timestamp_seconds <= time()
          )
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The certificate in the Secret {{ $labels.secret_namespace }}/{{ $labels.secret_name }} is valid only until {{ $value | humanizeTimestamp }}. Run "wherry why -A".
      - alert: PodsNotScheduled
        expr: sum by (queue) (scheduler_pending_pods{job="kube-scheduler", queue!="gated"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} pods wait for a node in the queue "{{ $labels.queue }}".'

  - name: nodes
    rules:
      - alert: KubeletCertificateExpires
        expr: |
          kubelet_certificate_manager_client_ttl_seconds < 7 * 24 * 3600
            or kubelet_certificate_manager_server_ttl_seconds < 7 * 24 * 3600
        labels: { severity: warning }
        annotations:
          summary: A certificate of the kubelet on {{ $labels.node }} expires within a week.
      - alert: ContainerRuntimeSlow
        expr: |
          histogram_quantile(0.99, sum by (le, node) (rate(kubelet_pleg_relist_duration_seconds_bucket[5m]))) >= 10
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The container engine of {{ $labels.node }} needs more than ten seconds to list its containers.
      - alert: PodsEvicted
        expr: sum by (node, eviction_signal) (increase(kubelet_evictions[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: The node {{ $labels.node }} evicts pods because of {{ $labels.eviction_signal }}.
      - alert: BackupFailed
        expr: wherry_backup_failed == 1
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: The scheduled backup of {{ $labels.node }} fails. Run "wherry status" there.
      - alert: VolumeAlmostFull
        expr: kubelet_volume_stats_available_bytes < 0.05 * kubelet_volume_stats_capacity_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Less than 5 % of the volume {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} is free.
      - alert: ContainerThrottled
        expr: |
          sum by (namespace, pod, container) (increase(container_cpu_cfs_throttled_periods_total{container!=""}[5m]))
            > 0.5 * sum by (namespace, pod, container) (increase(container_cpu_cfs_periods_total{container!=""}[5m]))
        for: 15m
        labels: { severity: info }
        annotations:
          summary: The container {{ $labels.namespace }}/{{ $labels.pod }}/{{ $labels.container }} needs more CPU than its limit.
      - alert: ContainerOutOfMemory
        expr: sum by (namespace, pod, container) (increase(container_oom_events_total{container!=""}[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: A process of {{ $labels.namespace }}/{{ $labels.pod }}/{{ $labels.container }} exceeded the memory limit.
