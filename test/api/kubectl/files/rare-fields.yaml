# Objects with the fields that `describe` prints only if they are set.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Pod
    metadata: {name: r}
    spec:
      schedulingGates: [{name: wait}]
      securityContext: {seccompProfile: {type: Localhost, localhostProfile: p.json}}
      tolerations: [{key: a, effect: NoSchedule}, {key: a, effect: NoExecute}]
      topologySpreadConstraints:
        - {topologyKey: zone, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {a: b}}}
        - {topologyKey: rack, maxSkew: 2, whenUnsatisfiable: ScheduleAnyway}
      containers:
        - name: c
          image: i
          env: [{name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}]
          livenessProbe: {httpGet: {host: "::1", port: 80, path: "/a b?c=(d)"}}
          volumeDevices: [{name: claim, devicePath: /dev/x}]
      volumes:
        - {name: claim, persistentVolumeClaim: {claimName: r}}
        - {name: empty, emptyDir: {sizeLimit: "0"}}
        - {name: nfs, nfs: {server: s, path: /p}}
        - {name: image, image: {reference: "i:1"}}
        - {name: csi, csi: {driver: d, volumeAttributes: {a: b, c: d}}}
        - name: own
          ephemeral:
            volumeClaimTemplate:
              metadata: {labels: {a: b, c: d}}
              spec: {accessModes: [ReadWriteOnce], storageClassName: s, resources: {requests: {storage: 1Gi}}}
  - apiVersion: v1
    kind: Pod
    metadata: {name: whole}
    spec: {nodeName: node-0, resources: {limits: {cpu: "1"}, requests: {memory: 1Mi}}, containers: [{name: c, image: i}]}
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: r}
    spec:
      replicas: 0
      selector: {matchLabels: {a: b}}
      template:
        metadata: {labels: {a: b}}
        spec:
          containers: [{name: c, image: i}]
          topologySpreadConstraints: [{topologyKey: rack, maxSkew: 2, whenUnsatisfiable: ScheduleAnyway}]
      volumeClaimTemplates:
        - metadata: {name: d, labels: {a: b, c: d}, annotations: {e: f, g: h}}
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: r, finalizers: [example.com/keep], annotations: {volume.beta.kubernetes.io/storage-class: old}}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
      dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: s}
  - apiVersion: v1
    kind: PersistentVolume
    metadata: {name: r, finalizers: [example.com/keep]}
    spec:
      capacity: {storage: 1Gi}
      accessModes: [ReadWriteMany, ReadWriteOnce]
      csi: {driver: d, volumeHandle: h, volumeAttributes: {a: b, c: d}}
      nodeAffinity:
        required:
          nodeSelectorTerms:
            - matchFields: [{key: metadata.name, operator: In, values: [a]}]
            - matchExpressions: [{key: a, operator: Exists}, {key: b, operator: NotIn, values: [c, d]}]
  - apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata: {name: r, annotations: {a: b, storageclass.beta.kubernetes.io/is-default-class: "true"}}
    provisioner: example.com/p
    allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a, b]}, {key: rack, values: [c]}]}]
  - {apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: r}, driverName: d, parameters: {a: b}}
  - apiVersion: storage.k8s.io/v1
    kind: CSINode
    metadata: {name: r}
    spec: {drivers: [{name: d, nodeID: i, allocatable: {count: 3}, topologyKeys: [a, b]}, {name: e, nodeID: i}]}
  - {apiVersion: v1, kind: ServiceAccount, metadata: {name: r}, secrets: [{name: a}], imagePullSecrets: [{name: b}, {name: c}]}
  - apiVersion: v1
    kind: Service
    metadata: {name: r}
    spec:
      type: LoadBalancer
      loadBalancerClass: example.com/other
      allocateLoadBalancerNodePorts: false
      trafficDistribution: PreferSameZone
      ports: [{port: 80, appProtocol: http}]
  - apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata: {name: r, labels: {kubernetes.io/service-name: r}}
    addressType: IPv4
    endpoints: [{addresses: [192.0.2.1, 192.0.2.2]}]
  - {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: empty}, addressType: IPv4, endpoints: []}
  - {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: r}, spec: {tls: [{hosts: [a.b]}], rules: [{host: a.b}]}}
  - apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: r}
    spec: {podSelector: {}, ingress: [{ports: [{port: 1, endPort: 9}, {protocol: UDP}]}], egress: [{ports: [{port: 1, endPort: 9}]}]}
  - apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: r}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: r}
      maxReplicas: 2
      behavior: {scaleDown: {stabilizationWindowSeconds: 60}}
      metrics:
        - {type: ContainerResource, containerResource: {name: cpu, container: c, target: {type: Utilization, averageUtilization: 50}}}
        - {type: Object, object: {metric: {name: m}, describedObject: {kind: Service, name: r}, target: {type: AverageValue, averageValue: "2"}}}
  - apiVersion: certificates.k8s.io/v1
    kind: CertificateSigningRequest
    metadata: {name: r, labels: {a: b, c: d}}
    spec:
      signerName: example.com/signer
      expirationSeconds: 86400
      usages: [client auth]
      request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlJQktqQ0IzUUlCQURCVk1Rd3dDZ1lEVlFRRERBTmhaR0V4RERBS0JnTlZCQW9NQTJSbGRqRU1NQW9HQTFVRQpDZ3dEYjNCek1Rd3dDZ1lEVlFRTERBTjNaV0l4Q3pBSkJnTlZCQVlUQWs1TU1RNHdEQVlEVlFRSERBVkVaV3htCmREQXFNQVVHQXl0bGNBTWhBRzErZHJOWWRjdG5YY3pUTHNzV2hTdk85L3dzQ2ZIcjI5UHhyUllMMmwvdG9GVXcKVXdZSktvWklodmNOQVFrT01VWXdSREJDQmdOVkhSRUVPekE1Z2dsaExtVjRZVzF3YkdXQ0NXSXVaWGhoYlhCcwpaWWNFQ2dBQUFZRU5ZVUJsZUdGdGNHeGxMbU52YllZTWMzQnBabVpsT2k4dmVDOTVNQVVHQXl0bGNBTkJBTm9BCmZ1Z3hwQlQzemx6bEc3Y1VsNFRyZUE2UmhtanRNZTJJMHkvYzZtaHNPM1pRT3VVZzg0RTdaWHpMQm9GUDdwNHoKYWlIUjZ0QWdBZXNLR05WZGFROD0KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==
  - {apiVersion: v1, kind: ResourceQuota, metadata: {name: r}, spec: {hard: {requests.storage: 10G}}}
  - {apiVersion: v1, kind: Event, metadata: {name: r}, message: "two\nlines", involvedObject: {kind: Node, name: node-0, uid: node-0}}
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: r}, data: {a: "\e[1mbold\rover"}}
  - {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: r}, rules: [{nonResourceURLs: [/a, /b], verbs: [get, post]}]}
  - apiVersion: autoscaling/v1
    kind: HorizontalPodAutoscaler
    metadata: {name: old}
    spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: r}, maxReplicas: 2, targetCPUUtilizationPercentage: 50}
