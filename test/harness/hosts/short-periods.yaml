# Shorter periods than the defaults, for clusters whose tests wait for lost nodes or for an autoscaler.
apiVersion: wherry.io/v1
kind: ClusterConfiguration
controllerManager:
  extraArgs:
    # A kubelet renews its lease every 10 seconds, and may lose one attempt to an apiserver that has died.
    - { name: node-monitor-grace-period, value: 30s }
    - { name: node-monitor-period, value: 1s }
    - { name: horizontal-pod-autoscaler-sync-period, value: 2s }
