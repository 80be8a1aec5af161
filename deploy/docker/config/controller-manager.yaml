kubeconfig: /etc/wherry/own/controller-manager.kubeconfig
clientCaFile: /etc/wherry/own/pki/ca.crt
rootCaFile: /etc/wherry/own/pki/ca.crt
serviceAccountPrivateKeyFile: /etc/wherry/own/pki/sa.key
clusterSigningCertFile: /etc/wherry/own/pki/ca.crt
clusterSigningKeyFile: /etc/wherry/own/pki/ca.key
clusterCidr: [10.244.0.0/16]
# Services stop sending traffic to a lost node within a minute.
nodeMonitorGracePeriod: 40s
