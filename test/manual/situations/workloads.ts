interface Options {
  readonly storageClassName?: string;
  readonly command?: readonly string[];
}

/** Returns a Deployment and a claim of 1Mi, which both have this name. The pod has the volume in /data. */
export function deploymentWithClaim(name: string, image: string, { storageClassName, command }: Options = {}): string {
  const labels = { app: name };
  const spec = {
    terminationGracePeriodSeconds: 0,
    containers: [{ name, image, command, volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }],
  };
  const deployment = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } };
  const claim = { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const items = [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec: claim },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec: deployment },
  ];
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}
