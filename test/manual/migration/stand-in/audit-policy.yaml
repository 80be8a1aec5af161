# Records all requests with /etc/rancher/k3s/k3s.yaml. The daemons have other users.
apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  - level: Metadata
    users: [kubernetes-super-admin]
