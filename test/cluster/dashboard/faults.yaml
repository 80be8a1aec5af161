# Six causes of problems, and objects whose details are hard to show. The annotations give simulated nodes the same faults.
apiVersion: v1
kind: Namespace
metadata: { name: harbour }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ledger, namespace: harbour }
spec:
  replicas: 2
  selector: { matchLabels: { app: ledger } }
  template:
    metadata:
      labels: { app: ledger }
      annotations:
        simulated.wherry.io/behaviour: '{ ready: false, exit: { code: 7 }, log: ["cannot open /etc/ledger.conf"] }'
    spec:
      containers:
        - name: main
          image: wherry/dashboard:1
          imagePullPolicy: Never
          command: [node, -e, 'console.error("cannot open /etc/ledger.conf"); process.exit(7)']
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: forecast, namespace: harbour }
spec:
  selector: { matchLabels: { app: forecast } }
  template:
    metadata: { labels: { app: forecast } }
    spec:
      containers: [{ name: main, image: 'wherry/dashboard:1', resources: { requests: { cpu: '900' } } }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: tickets, namespace: harbour }
spec:
  selector: { matchLabels: { app: tickets } }
  template:
    metadata:
      labels: { app: tickets }
      annotations: { simulated.wherry.io/behaviour: '{ pull: { error: manifest unknown } }' }
    spec:
      containers: [{ name: main, image: 'wherry/tikcets:1', imagePullPolicy: Never }]
---
apiVersion: v1
kind: Pod
metadata:
  name: radio
  namespace: harbour
  labels: { app: radio }
  annotations: { simulated.wherry.io/behaviour: '{ listen: [8080] }' }
spec:
  containers:
    - name: main
      image: wherry/dashboard:1
      command: [node, -e, 'http.createServer((_, response) => response.end()).listen(8080)']
      ports: [{ containerPort: 8080 }]
      readinessProbe: { httpGet: { port: 9090 }, periodSeconds: 1 }
---
apiVersion: v1
kind: Pod
metadata:
  name: timetable
  namespace: harbour
  labels: { app: timetable }
  annotations: { simulated.wherry.io/behaviour: '{ log: [next ferry at 10:15], cpu: 120m, memory: 40Mi }' }
spec:
  containers:
    - name: main
      image: wherry/dashboard:1
      command: [node, -e, 'http.createServer((_, response) => response.end()).listen(8080)']
      ports: [{ containerPort: 8080 }]
---
apiVersion: v1
kind: Service
metadata: { name: timetable, namespace: harbour }
spec: { selector: { app: timetable }, ports: [{ port: 80, targetPort: 8080 }] }
---
apiVersion: v1
kind: Service
metadata: { name: departures, namespace: harbour }
spec: { selector: { app: timetabel }, ports: [{ port: 80, targetPort: 8080 }] }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: archive, namespace: harbour }
spec: { storageClassName: glacier, accessModes: [ReadWriteOnce], resources: { requests: { storage: 5Gi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: archive, namespace: harbour }
spec:
  containers: [{ name: main, image: 'wherry/dashboard:1', volumeMounts: [{ name: data, mountPath: /data }] }]
  volumes: [{ name: data, persistentVolumeClaim: { claimName: archive } }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: kiosks-only, namespace: harbour }
spec:
  podSelector: { matchLabels: { app: timetable } }
  ingress: [{ from: [{ podSelector: { matchLabels: { role: kiosk } } }], ports: [{ port: 8080 }] }]
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: pilot, namespace: harbour }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: pilot, namespace: harbour }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: admin }
subjects: [{ kind: ServiceAccount, name: pilot, namespace: harbour }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: lookout, namespace: harbour }
rules: [{ apiGroups: [''], resources: [pods, pods/log], verbs: [get, list, watch] }]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: notices.for-passengers-of-the-northern-ferry-lines.in-the-languages-of-all-ports
  namespace: harbour
  labels: { example.com/responsible-department-of-the-port-authority: passenger-information-and-signposting }
data: { greeting.html: '<b>Velkommen på færgen</b>' }
binaryData: { bell: AAEC }
---
apiVersion: v1
kind: Secret
metadata: { name: gate, namespace: harbour }
stringData: { code: '4711' }
