# apps/compose/src/run-node.ts adds the node's name and address, and --pod-network-backend.
kubeconfig: /etc/wherry/own/kubelet.kubeconfig
clientCaFile: /etc/wherry/own/pki/ca.crt
# The cluster signs the kubelet's serving certificate, because the container's address is not known in advance.
rotateServerCertificates: true
rootDir: /var/lib/wherry/kubelet
publicRootDir: /var/lib/kubelet
containerRuntimeEndpoint: unix:///run/docker.sock
resolvConf: /run/wherry/resolv.conf
clusterCidr: 10.244.0.0/16
clusterDns: [10.96.0.10]
# The disk belongs to somebody's own machine and may be nearly full, so pods are only evicted for lack of memory.
evictionHard: { memory.available: 100Mi }
