// A command needs a row here only if the defaults in README.md do not fit it.

/** These commands restart, stop or remove a cluster. They run last, in this order. */
export const destructive: readonly string[] = [
  'simulate stop',
  'node exec',
  'settings set',
  'certs renew',
  'restart',
  'upgrade',
  'certs rotate',
  'recover',
  'restore',
  'join',
  'node remove',
  'stop',
  'reset',
  'down',
];

/** These commands create a cluster on the host. The value is the line that removes it again. */
export const creating: Readonly<Record<string, string>> = {
  init: 'wherry reset --yes',
  up: 'wherry down',
};

/** These commands get SIGINT soon after their first output. */
export const untilInterrupted: readonly string[] = ['play', 'lesson open', 'dashboard', 'supervise', 'trace'];

/** Lines that begin like this reach outside without naming an address: by SSH, or to pull an image. They are only parsed. */
export const reachingOutside: readonly string[] = [
  'wherry hosts apply -f',
  'wherry hosts reboot -f',
  'wherry hosts remove host3',
  'wherry addon enable ingress',
  'wherry addon enable gateway',
];

/** Root does not run these lines, because each starts several nodes. The situation `named` begins with a smaller one. */
export const tooLarge: readonly string[] = ['wherry up --name dev --nodes 3', 'wherry up --name large'];

/** Another program listens on this port. */
export const busyPort = 18265;

/** Usual mistakes, and flags that no example shows. */
export const furtherLines: readonly string[] = [
  'wherry backup manifests',
  'wherry backup missing/wherry.backup',
  'wherry etcd snapshot save manifests',
  'wherry etcd snapshot save missing/store.db',
  `wherry dashboard --port=${busyPort}`,
  'wherry dashboard --port=80',
  `wherry lesson open --port=${busyPort}`,
  `wherry play --port=${busyPort}`,
  'wherry down --name dev',
];

/** The files in the working folder. Examples that name other files must report that they are missing. */
export const files: Readonly<Record<string, string>> = {
  'manifests/web.yaml': `apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers: [{ name: web, image: nginx }]
`,
};
