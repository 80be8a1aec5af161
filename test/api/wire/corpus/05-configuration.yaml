# ConfigMaps and Secrets.
apiVersion: v1
kind: ConfigMap
metadata:
  name: game-demo
data:
  player_initial_lives: '3'
  ui_properties_file_name: user-interface.properties
  game.properties: |
    enemy.types=aliens,monsters
    player.maximum-lives=5
  user-interface.properties: |
    color.good=purple
    color.bad=yellow
    allow.textmode=true
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: binary
binaryData:
  bytes: AAECAwQFBgcICQ==
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: frozen
immutable: true
data: {a: b}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: odd-keys
data:
  __proto__: plain data
  constructor: plain data
  .hidden: x
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: empty
---
apiVersion: v1
kind: Secret
metadata:
  name: opaque
type: Opaque
data:
  username: bXktYXBw
  password: Mzk1MjgkdmRnN0pi
---
apiVersion: v1
kind: Secret
metadata:
  name: from-text
stringData:
  config.yaml: |
    apiUrl: "https://my.api.com/api/v1"
    username: someone
---
apiVersion: v1
kind: Secret
metadata:
  name: basic-auth
type: kubernetes.io/basic-auth
stringData: {username: admin, password: t0p-Secret}
---
apiVersion: v1
kind: Secret
metadata:
  name: ssh-auth
type: kubernetes.io/ssh-auth
data: {ssh-privatekey: VEhJUyBJUyBOT1QgQSBLRVk=}
---
apiVersion: v1
kind: Secret
metadata:
  name: tls
type: kubernetes.io/tls
data: {tls.crt: Y2VydGlmaWNhdGU=, tls.key: a2V5}
---
apiVersion: v1
kind: Secret
metadata:
  name: registry
type: kubernetes.io/dockerconfigjson
data: {.dockerconfigjson: eyJhdXRocyI6e319}
---
apiVersion: v1
kind: Secret
metadata:
  name: custom-type
type: example.com/whatever
immutable: true
data: {x: eA==}
