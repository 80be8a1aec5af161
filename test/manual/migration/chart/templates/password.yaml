# As in many public charts, the password is generated once, and exists only in the cluster.
{{- $existing := lookup "v1" "Secret" .Release.Namespace "db" }}
apiVersion: v1
kind: Secret
metadata:
  name: db
  labels:
    edition: {{ .Values.edition }}
data:
  password: {{ dig "data" "password" (randAlphaNum 20 | b64enc) $existing }}
