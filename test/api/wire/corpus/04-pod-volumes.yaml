# Volumes of every common sort.
apiVersion: v1
kind: Pod
metadata:
  name: many-volumes
spec:
  automountServiceAccountToken: false
  containers:
    - name: c
      image: busybox
      volumeMounts:
        - {name: config, mountPath: /etc/config, readOnly: true}
        - {name: secret, mountPath: /etc/secret, readOnly: true}
        - {name: down, mountPath: /etc/podinfo}
        - {name: all, mountPath: /projected}
        - {name: host, mountPath: /host, mountPropagation: HostToContainer}
        - {name: shared, mountPath: /site, subPath: html}
        - {name: shared, mountPath: /logs, subPathExpr: $(POD)}
      env:
        - name: POD
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
  volumes:
    - name: config
      configMap:
        name: special
        defaultMode: 256
        items:
          - {key: level, path: keys/level, mode: 416}
    - name: secret
      secret:
        secretName: hidden
        optional: true
    - name: down
      downwardAPI:
        items:
          - {path: labels, fieldRef: {apiVersion: v1, fieldPath: metadata.labels}}
          - {path: annotations, fieldRef: {apiVersion: v1, fieldPath: metadata.annotations}}
          - {path: cpu, resourceFieldRef: {containerName: c, resource: limits.cpu, divisor: '0'}}
    - name: all
      projected:
        defaultMode: 292
        sources:
          - secret: {name: mysecret, items: [{key: username, path: my-group/my-username}]}
          - downwardAPI: {items: [{path: name, fieldRef: {apiVersion: v1, fieldPath: metadata.name}}]}
          - configMap: {name: myconfigmap, items: [{key: config, path: my-group/my-config}]}
          - serviceAccountToken: {audience: api, expirationSeconds: 3600, path: token}
          - clusterTrustBundle: {name: example, path: example-roots.pem}
    - name: host
      hostPath: {path: /data/foo, type: DirectoryOrCreate}
    - name: shared
      emptyDir: {sizeLimit: 500Mi}
---
apiVersion: v1
kind: Pod
metadata:
  name: claims
spec:
  automountServiceAccountToken: false
  containers:
    - name: c
      image: busybox
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: scratch, mountPath: /scratch}
      volumeDevices:
        - {name: raw, devicePath: /dev/xvda}
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: data}
    - name: raw
      persistentVolumeClaim: {claimName: raw, readOnly: false}
    - name: scratch
      ephemeral:
        volumeClaimTemplate:
          metadata:
            labels: {type: my-frontend-volume}
          spec:
            accessModes: [ReadWriteOnce]
            storageClassName: scratch-storage-class
            resources:
              requests: {storage: 1Gi}
---
apiVersion: v1
kind: Pod
metadata:
  name: network-volumes
spec:
  automountServiceAccountToken: false
  containers:
    - name: c
      image: busybox
      volumeMounts:
        - {name: nfs, mountPath: /nfs}
        - {name: iscsi, mountPath: /iscsi}
        - {name: csi, mountPath: /csi}
        - {name: image, mountPath: /image}
  volumes:
    - name: nfs
      nfs: {server: nfs.example.com, path: /exports, readOnly: true}
    - name: iscsi
      iscsi: {targetPortal: '10.0.2.15:3260', portals: ['10.0.2.16:3260'], iqn: 'iqn.2001-04.com.example:storage', lun: 0, fsType: ext4}
    - name: csi
      csi: {driver: inline.storage.kubernetes.io, volumeAttributes: {foo: bar}}
    - name: image
      image: {reference: 'quay.io/example/artifact:v2', pullPolicy: IfNotPresent}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: special
data:
  level: very
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 3Gi}}
  storageClassName: manual
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: raw
spec:
  accessModes: [ReadWriteOnce]
  volumeMode: Block
  resources: {requests: {storage: 10Gi}}
  selector:
    matchLabels: {release: stable}
    matchExpressions:
      - {key: environment, operator: In, values: [dev]}
