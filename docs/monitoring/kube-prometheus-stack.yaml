# Values of the Helm chart kube-prometheus-stack for a Wherry cluster.

# The chart looks for pods of these daemons. In Wherry they are processes, which the ServiceMonitor below finds.
kubeControllerManager: &withoutPods
  service: { enabled: false }
  serviceMonitor: { enabled: false }
kubeScheduler: *withoutPods
kubeEtcd: *withoutPods

# kube-proxy listens on 127.0.0.1, unless you open its port. It has the addresses of the kubelets.
kubeProxy:
  enabled: false
  service: { enabled: false }
  serviceMonitor:
    selector: { matchLabels: { k8s-app: kubelet } }
    port: https-metrics
    # The port has no TLS, so it must not get the token of Prometheus.
    bearerTokenFile: ''
    relabelings:
      - { targetLabel: job, replacement: kube-proxy }
      - { targetLabel: __address__, sourceLabels: [__address__], regex: '(.+):\d+', replacement: '$1:10249' }

# The volumes of pods are not disks of the host.
prometheus-node-exporter:
  extraArgs:
    - --collector.filesystem.mount-points-exclude=^/(dev|proc|sys|run/containerd/.+|var/lib/(docker|kubelet|wherry/kubelet)/.+)($|/)

extraManifests:
  # The endpoints of the Service "kubernetes" are the control planes.
  wherry-control-plane:
    apiVersion: monitoring.coreos.com/v1
    kind: ServiceMonitor
    metadata:
      name: wherry-control-plane
      namespace: '{{ .Release.Namespace }}'
      labels: { release: '{{ .Release.Name }}' }
    spec:
      namespaceSelector: { matchNames: [default] }
      selector: { matchLabels: { component: apiserver, provider: kubernetes } }
      endpoints:
        - <<: &https
            port: https
            scheme: https
            bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
            tlsConfig: { caFile: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt }
          relabelings:
            - { targetLabel: job, replacement: kube-controller-manager }
            - { targetLabel: __address__, sourceLabels: [__address__], regex: '(.+):\d+', replacement: '$1:10257' }
        - <<: *https
          relabelings:
            - { targetLabel: job, replacement: kube-scheduler }
            - { targetLabel: __address__, sourceLabels: [__address__], regex: '(.+):\d+', replacement: '$1:10259' }
        # The store is part of the apiserver. Without the filter, the chart's rules would count requests twice.
        - <<: *https
          relabelings:
            - { targetLabel: job, replacement: etcd }
          metricRelabelings:
            - { action: keep, sourceLabels: [__name__], regex: '(etcd|grpc|process)_.*' }

  # "--values cluster.rules.yml" sets the value "groups".
  wherry-rules: |
    apiVersion: monitoring.coreos.com/v1
    kind: PrometheusRule
    metadata:
      name: wherry
      namespace: '{{ .Release.Namespace }}'
      labels: { release: '{{ .Release.Name }}' }
    spec:
      groups: {{ .Values.groups | default list | toJson }}
