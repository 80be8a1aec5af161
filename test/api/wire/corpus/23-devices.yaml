# Devices: classes of them, claims to them, and what nodes have.
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata:
  name: large-gpu
spec:
  selectors:
    - cel:
        expression: device.driver == "gpu.example.com" && device.capacity["gpu.example.com"].memory.compareTo(quantity("40Gi")) >= 0
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata:
  name: shared-gpu
spec:
  config:
    - opaque:
        driver: gpu.example.com
        parameters:
          apiVersion: gpu.example.com/v1
          kind: GpuConfig
          sharing: time-slicing
  extendedResourceName: example.com/gpu
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata:
  name: one-gpu
spec:
  devices:
    requests:
      - name: gpu
        exactly:
          deviceClassName: large-gpu
          allocationMode: ExactCount
          count: 1
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata:
  name: any-gpu
spec:
  devices:
    requests:
      - name: gpu
        firstAvailable:
          - name: big
            deviceClassName: large-gpu
            allocationMode: ExactCount
            count: 1
          - name: small
            deviceClassName: shared-gpu
            allocationMode: ExactCount
            count: 2
    config:
      - requests: [gpu/small]
        opaque:
          driver: gpu.example.com
          parameters:
            mode: fast
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata:
  name: pair-of-gpus
spec:
  metadata:
    labels:
      app: training
  spec:
    devices:
      requests:
        - name: first
          exactly:
            deviceClassName: large-gpu
            allocationMode: ExactCount
            count: 1
            tolerations:
              - key: gpu.example.com/old
                operator: Exists
        - name: second
          exactly:
            deviceClassName: large-gpu
            allocationMode: ExactCount
            count: 1
      constraints:
        - requests: [first, second]
          matchAttribute: gpu.example.com/board
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata:
  name: worker-gpu-example-com
spec:
  driver: gpu.example.com
  nodeName: worker
  pool:
    name: worker
    generation: 1
    resourceSliceCount: 1
  devices:
    - name: gpu-0
      attributes:
        model:
          string: a100
        index:
          int: 0
      capacity:
        memory:
          value: 80Gi
---
apiVersion: resource.k8s.io/v1
kind: DeviceTaintRule
metadata:
  name: old-gpu
spec:
  deviceSelector:
    driver: gpu.example.com
    pool: worker
    device: gpu-0
  taint:
    key: gpu.example.com/old
    effect: NoSchedule
    timeAdded: "2026-01-01T00:00:00Z"
