apiVersion: certificates.k8s.io/v1
kind: ClusterTrustBundle
metadata:
  name: corpus
spec:
  trustBundle: |
    -----BEGIN CERTIFICATE-----
    MIIBODCB66ADAgECAhREg5+0ug+zyG8WZTInWKBNNaRO6TAFBgMrZXAwETEPMA0G
    A1UEAwwGY29ycHVzMCAXDTI3MDEwMTE4NDQyMloYDzIxMjYxMjA4MTg0NDIyWjAR
    MQ8wDQYDVQQDDAZjb3JwdXMwKjAFBgMrZXADIQCaj5ksMKFybDoTgcRruYdst9gX
    Wk92B21Bbef8ysl4pKNTMFEwHQYDVR0OBBYEFEYiYmIw+i3jAWFrlY9B3dpWU15x
    MB8GA1UdIwQYMBaAFEYiYmIw+i3jAWFrlY9B3dpWU15xMA8GA1UdEwEB/wQFMAMB
    Af8wBQYDK2VwA0EAR+vpGk4/g4DHPRuhFZf+va8YnMa1oc8d+Y7YlM0EFfhTsm9E
    o1B+dw4R8nv0TlUXpzqDGDUm7xlenckJDzdkBA==
    -----END CERTIFICATE-----
---
apiVersion: certificates.k8s.io/v1
kind: PodCertificateRequest
metadata:
  name: web
spec:
  signerName: example.com/pods
  podName: web
  podUID: 11111111-1111-4111-8111-111111111111
  serviceAccountName: default
  serviceAccountUID: 22222222-2222-4222-8222-222222222222
  nodeName: worker
  nodeUID: 33333333-3333-4333-8333-333333333333
  stubPKCS10Request: MH8wMwIBADAAMCowBQYDK2VwAyEAmo+ZLDChcmw6E4HEa7mHbLfYF1pPdgdtQW3n/MrJeKSgADAFBgMrZXADQQDZ9qadEF5S9Dk576Mv7ETjVL1NiMpZc2jxti4eRb/fjGUecHlHpkycycYNQc8SLifIa5mggUb6MuHbGiSjStgJ
---
apiVersion: storagemigration.k8s.io/v1
kind: StorageVersionMigration
metadata:
  name: pod-templates
spec:
  resource: {group: '', resource: podtemplates}
