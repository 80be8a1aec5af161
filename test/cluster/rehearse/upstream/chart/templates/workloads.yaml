apiVersion: v1
kind: Secret
metadata: { name: database }
stringData: { password: example }
{{- range $name, $_ := .Values.workloads }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
spec:
  selector:
    app: {{ .selects | default $name }}
  ports: [{ port: 80 }]
---
apiVersion: apps/v1
kind: {{ .kind }}
metadata:
  name: {{ $name }}
spec:
  {{- with .replicas }}
  replicas: {{ . }}
  {{- end }}
  {{- with .strategy }}
  strategy:
    type: {{ . }}
  {{- end }}
  selector:
    matchLabels:
      app: {{ $name }}
  template:
    metadata:
      # Many charts leave such keys without a value.
      annotations:
      labels:
        app: {{ $name }}
    spec:
      terminationGracePeriodSeconds: 1
      {{- if not .withoutToleration }}
      tolerations: [{ key: dedicated, operator: Exists }]
      {{- end }}
      containers:
        - name: main
          image: busybox:{{ .tag | default "1.36" }}
          command: [sleep, infinity]
          securityContext: {}
          readinessProbe: { exec: { command: ['true'] }, initialDelaySeconds: 5, periodSeconds: 1 }
          resources:
            requests:
              cpu: {{ .cpu | default 0.1 }}
          env:
            - name: PASSWORD
              valueFrom: { secretKeyRef: { name: database, key: password } }
            {{- if not .withoutVariable }}
            - { name: DEBUG, value: 'yes' }
            {{- end }}
{{- end }}
