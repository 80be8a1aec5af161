apiVersion: upgrade.example.com/v1
kind: Boat
metadata: { name: wherry, namespace: kept, finalizers: [upgrade.example.com/moored] }
spec: { length: 8, flag: red, cargo: { barrels: [1, 2.5, { of: rum }] } }
---
apiVersion: upgrade.example.com/v1beta1
kind: Boat
metadata: { name: dinghy, namespace: kept }
spec: { length: 3 }
