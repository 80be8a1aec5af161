# Volumes, classes and drivers.
apiVersion: v1
kind: PersistentVolume
metadata: {name: corpus-nfs, labels: {release: stable}}
spec:
  capacity: {storage: 5Gi}
  volumeMode: Filesystem
  accessModes: [ReadWriteOnce, ReadOnlyMany]
  persistentVolumeReclaimPolicy: Recycle
  storageClassName: slow
  mountOptions: [hard, nfsvers=4.1]
  nfs: {path: /tmp, server: 172.17.0.2}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: corpus-local}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Delete
  storageClassName: local-storage
  local: {path: /mnt/disks/ssd1}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [example-node]}]
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: corpus-csi}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOncePod]
  csi:
    driver: csi-driver.example.com
    volumeHandle: existing-volume-name
    readOnly: false
    fsType: ext4
    volumeAttributes: {foo: bar}
    nodePublishSecretRef: {name: mysecret1, namespace: mynamespace}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: corpus-reserved}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteMany]
  hostPath: {path: /mnt/data}
  claimRef: {name: foo-pvc, namespace: foo}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: by-name}
spec:
  storageClassName: ''
  volumeName: corpus-nfs
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 5Gi}, limits: {storage: 8Gi}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: restored}
spec:
  storageClassName: csi-hostpath-sc
  dataSource: {name: new-snapshot-test, kind: VolumeSnapshot, apiGroup: snapshot.storage.k8s.io}
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 10Gi}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: cloned}
spec:
  storageClassName: cloning
  dataSource: {name: existing-src-pvc, kind: PersistentVolumeClaim}
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 5Gi}}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: corpus-low-latency, annotations: {storageclass.kubernetes.io/is-default-class: 'false'}}
provisioner: csi-driver.example-vendor.example
reclaimPolicy: Retain
allowVolumeExpansion: true
mountOptions: [discard]
volumeBindingMode: WaitForFirstConsumer
parameters: {guaranteedReadWriteLatency: 'true'}
allowedTopologies:
  - matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [us-central-1a, us-central-1b]}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: corpus-local-storage}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: corpus.testcsidriver.example.com}
spec:
  attachRequired: false
  podInfoOnMount: true
  fsGroupPolicy: File
  requiresRepublish: true
  storageCapacity: true
  volumeLifecycleModes: [Persistent, Ephemeral]
  tokenRequests: [{audience: gcp, expirationSeconds: 3600}]
---
apiVersion: storage.k8s.io/v1
kind: CSINode
metadata: {name: corpus-node}
spec:
  drivers:
    - {name: csi.example.com, nodeID: node-17, topologyKeys: [zone], allocatable: {count: 16}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: corpus-attachment}
spec:
  attacher: csi.example.com
  nodeName: node-17
  source: {persistentVolumeName: corpus-csi}
---
apiVersion: storage.k8s.io/v1
kind: CSIStorageCapacity
metadata: {name: capacity-1}
storageClassName: corpus-low-latency
nodeTopology: {matchLabels: {zone: east}}
capacity: 100Gi
maximumVolumeSize: 10Gi
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: corpus-silver}
driverName: pd.csi.storage.example.com
parameters: {provisioned-iops: '3000', provisioned-throughput: '50'}
