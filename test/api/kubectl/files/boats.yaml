# The first attempt to apply this file fails for the Boat.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: boats.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Boat, plural: boats}
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
      subresources: {status: {}, scale: {specReplicasPath: .spec.oars, statusReplicasPath: .status.oars}}
---
apiVersion: example.com/v1
kind: Boat
metadata: {name: w}
spec: {oars: 2, draught: 0.5, crew: [[a], [], {}, null, true], "1st": "<a>\t\"é\"", none: {}}
