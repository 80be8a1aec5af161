# A server and a client that verify each other. Each has the identity of its service account.
apiVersion: v1
kind: ServiceAccount
metadata: { name: server }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: client }
---
apiVersion: v1
kind: Service
metadata: { name: server }
spec:
  selector: { app: server }
  ports: [{ port: 443, targetPort: 8443 }]
---
apiVersion: v1
kind: Pod
metadata:
  name: server
  labels: { app: server }
spec:
  serviceAccountName: server
  terminationGracePeriodSeconds: 1
  containers:
    - name: server
      image: wherry/demo:1
      command:
        - node
        - -e
        - |
          function credentials() {
            const identity = fs.readFileSync('/tls/identity.pem');
            return { key: identity, cert: identity, ca: fs.readFileSync('/tls/ca.pem') };
          }
          const server = https.createServer({ ...credentials(), requestCert: true }, (request, response) => {
            response.end('Hello, ' + request.socket.getPeerCertificate().subjectaltname);
          });
          server.listen(8443);
          // The kubelet renews the files.
          setInterval(() => server.setSecureContext(credentials()), 60_000);
      volumeMounts:
        - { name: tls, mountPath: /tls }
  volumes:
    - name: tls
      projected:
        sources:
          - podCertificate: { signerName: example.com/pods, keyType: ECDSAP256, credentialBundlePath: identity.pem }
          - clusterTrustBundle: { signerName: example.com/pods, labelSelector: {}, path: ca.pem }
---
apiVersion: v1
kind: Pod
metadata: { name: client }
spec:
  serviceAccountName: client
  terminationGracePeriodSeconds: 1
  containers:
    - name: client
      image: wherry/demo:1
      env:
        - name: NAMESPACE
          valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
      command:
        - node
        - -e
        - |
          setInterval(() => {
            const identity = fs.readFileSync('/tls/identity.pem');
            const options = { key: identity, cert: identity, ca: fs.readFileSync('/tls/ca.pem') };
            const request = https.get('https://server.$(NAMESPACE).svc', options);
            request.on('response', (response) => response.setEncoding('utf8').on('data', console.log));
            request.on('error', (error) => console.log(error.message));
          }, 1_000);
      volumeMounts:
        - { name: tls, mountPath: /tls }
  volumes:
    - name: tls
      projected:
        sources:
          - podCertificate: { signerName: example.com/pods, keyType: ECDSAP256, credentialBundlePath: identity.pem }
          - clusterTrustBundle: { signerName: example.com/pods, labelSelector: {}, path: ca.pem }
