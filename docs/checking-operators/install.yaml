apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: backups.example.com
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Backup, plural: backups}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, properties: {database: {type: string}}}
            status: {type: object, properties: {job: {type: string}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: backup-operator
rules:
  - {apiGroups: [example.com], resources: [backups], verbs: [watch]}
  - {apiGroups: [example.com], resources: [backups/status], verbs: [patch]}
  - {apiGroups: [batch], resources: [jobs], verbs: [create]}
