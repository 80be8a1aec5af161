# Users, capabilities, profiles, sysctls, host names and DNS.
apiVersion: v1
kind: Pod
metadata:
  name: secured
spec:
  automountServiceAccountToken: false
  securityContext:
    runAsUser: 1000
    runAsGroup: 3000
    fsGroup: 2000
    fsGroupChangePolicy: OnRootMismatch
    supplementalGroups: [4000]
    supplementalGroupsPolicy: Strict
    seccompProfile: {type: RuntimeDefault}
    seLinuxOptions: {level: 's0:c123,c456'}
    sysctls:
      - {name: kernel.shm_rmid_forced, value: '0'}
      - {name: net.core.somaxconn, value: '1024'}
  volumes:
    - name: scratch
      emptyDir: {medium: Memory, sizeLimit: 64Mi}
  containers:
    - name: c
      image: busybox
      command: [sh, -c, sleep 1h]
      volumeMounts:
        - {name: scratch, mountPath: /data/demo}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        runAsNonRoot: true
        capabilities:
          drop: [ALL]
          add: [NET_BIND_SERVICE]
        procMount: Default
---
apiVersion: v1
kind: Pod
metadata:
  name: privileged
spec:
  hostNetwork: true
  hostPID: true
  hostIPC: true
  dnsPolicy: ClusterFirstWithHostNet
  containers:
    - name: c
      image: busybox
      securityContext: {privileged: true}
---
apiVersion: v1
kind: Pod
metadata:
  name: profiles
spec:
  containers:
    - name: c
      image: busybox
      securityContext:
        appArmorProfile: {type: Localhost, localhostProfile: k8s-apparmor-deny-write}
        seccompProfile: {type: Localhost, localhostProfile: profiles/audit.json}
---
apiVersion: v1
kind: Pod
metadata:
  name: own-dns
spec:
  dnsPolicy: None
  dnsConfig:
    nameservers: [192.0.2.1]
    searches: [ns1.svc.cluster-domain.example, my.dns.search.suffix]
    options:
      - {name: ndots, value: '2'}
      - {name: edns0}
  hostname: box
  subdomain: boxes
  setHostnameAsFQDN: false
  hostAliases:
    - {ip: 127.0.0.1, hostnames: [foo.local, bar.local]}
    - {ip: 10.1.2.3, hostnames: [foo.remote]}
  containers:
    - {name: c, image: nginx}
---
apiVersion: v1
kind: Pod
metadata:
  name: shared-processes
spec:
  shareProcessNamespace: true
  enableServiceLinks: false
  automountServiceAccountToken: false
  activeDeadlineSeconds: 600
  imagePullSecrets:
    - name: regcred
  readinessGates:
    - conditionType: www.example.com/feature-1
  containers:
    - name: nginx
      image: nginx
      imagePullPolicy: IfNotPresent
    - name: shell
      image: busybox
      stdin: true
      tty: true
      terminationMessagePath: /tmp/my-log
      terminationMessagePolicy: FallbackToLogsOnError
---
apiVersion: v1
kind: Pod
metadata:
  name: user-namespace
spec:
  hostUsers: false
  containers:
    - {name: c, image: debian}
