# A definition with two versions, and objects of it (applied after it is established).
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: crontabs.corpus.example.com}
spec:
  group: corpus.example.com
  scope: Namespaced
  names: {plural: crontabs, singular: crontab, kind: CronTab, shortNames: [ct], categories: [all]}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [cronSpec]
              properties:
                cronSpec: {type: string, pattern: '^(\d+|\*)(/\d+)?(\s+(\d+|\*)(/\d+)?){4}$'}
                image: {type: string, default: busybox}
                replicas: {type: integer, minimum: 1, maximum: 10, default: 1}
                ports:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name]
                    properties: {name: {type: string}, port: {x-kubernetes-int-or-string: true}}
                tags: {type: array, x-kubernetes-list-type: set, items: {type: string}}
                free: {type: object, x-kubernetes-preserve-unknown-fields: true}
            status:
              type: object
              properties: {replicas: {type: integer}, labelSelector: {type: string}}
      subresources:
        status: {}
        scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas, labelSelectorPath: .status.labelSelector}
      additionalPrinterColumns:
        - {name: Spec, type: string, description: when, jsonPath: .spec.cronSpec}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      selectableFields: [{jsonPath: .spec.image}]
    - name: v1beta1
      served: true
      storage: false
      deprecated: true
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: corpus.example.com/v1
kind: CronTab
metadata: {name: my-new-cron-object}
spec:
  cronSpec: '* * * * */5'
  image: my-awesome-cron-image
  ports: [{name: http, port: 80}, {name: named, port: web}]
  tags: [a, b]
  free: {anything: [goes, 1, {deep: true}]}
---
apiVersion: corpus.example.com/v1
kind: CronTab
metadata: {name: defaulted}
spec:
  cronSpec: '0 0 * * *'
