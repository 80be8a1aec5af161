import type { KubeObject } from '@wherry/apimachinery';
import { type Cluster, startCluster } from '@wherry/standalone';
import { stringify } from 'yaml';
import { hideAges } from '../../harness/ages.ts';

const resources = Object.entries({
  'api/v1':
    'configmaps namespaces nodes persistentvolumeclaims persistentvolumes pods podtemplates replicationcontrollers resourcequotas limitranges secrets serviceaccounts services',
  'apis/apps/v1': 'daemonsets deployments replicasets statefulsets',
  'apis/batch/v1': 'cronjobs jobs',
  'apis/autoscaling/v2': 'horizontalpodautoscalers',
  'apis/policy/v1': 'poddisruptionbudgets',
  'apis/networking.k8s.io/v1': 'ingressclasses ingresses networkpolicies',
  'apis/rbac.authorization.k8s.io/v1': 'clusterrolebindings clusterroles rolebindings roles',
  'apis/scheduling.k8s.io/v1': 'priorityclasses',
  'apis/storage.k8s.io/v1': 'storageclasses',
  'apis/certificates.k8s.io/v1': 'certificatesigningrequests clustertrustbundles podcertificaterequests',
  'apis/resource.k8s.io/v1': 'devicetaintrules',
  'apis/storagemigration.k8s.io/v1': 'storageversionmigrations',
  'apis/apiextensions.k8s.io/v1': 'customresourcedefinitions',
}).flatMap(([group, names]) => names.split(' ').map((name) => `/${group}/${name}`));

/** One of two clusters like that of `wherry play`, which get the same changes. */
export class Twin implements AsyncDisposable {
  readonly kubeconfig: string;
  readonly #cluster: Cluster;
  #revision: string | undefined;
  #objects = new Map<string, string>();

  private constructor(cluster: Cluster, kubeconfig: string) {
    this.#cluster = cluster;
    this.kubeconfig = kubeconfig;
  }

  static async start(): Promise<Twin> {
    // These controllers act by the clock, and so after different lines in the two clusters.
    const disable = ['cronjob', 'horizontal-pod-autoscaler', 'pod-garbage-collector'];
    const cluster = await startCluster({
      realistic: true,
      controllers: {
        nodeMonitorGracePeriod: 3_600_000,
        nodeStartupGracePeriod: 3_600_000,
        names: ['*', ...disable.map((name) => `-${name}-controller`)],
      },
    });
    const twin = new Twin(cluster, await cluster.writeKubeconfig());
    await twin.changes();
    return twin;
  }

  /** Lets the controllers finish, and returns the objects that have changed since the last call. */
  async changes(): Promise<string> {
    const readRevision = async () => (await this.#list('/api/v1/podtemplates')).metadata.resourceVersion;
    if ((await readRevision()) === this.#revision) return '';
    await this.#cluster.clock.advance('0s');
    this.#revision = await readRevision();
    const before = this.#objects;
    this.#objects = new Map();
    const paths = [...resources];
    for (const path of paths) {
      for (const object of (await this.#list(path)).items) {
        const { namespace = '', name, generateName, ownerReferences, labels } = object.metadata;
        if ((generateName && ownerReferences) || labels?.['kubernetes.io/bootstrapping']) continue;
        this.#objects.set(`${path} ${namespace}/${name}`, JSON.stringify(writtenParts(object)));
        if (path.endsWith('definitions')) paths.push(`/apis/${name.replace(/(.*?)\.(.*)/, '$2/v1/$1')}`);
      }
    }
    const keys = [...new Set([...before.keys(), ...this.#objects.keys()])];
    const show = (key: string) =>
      stringify({ [key]: JSON.parse(this.#objects.get(key) ?? '"deleted"') }, { sortMapEntries: true, lineWidth: 0 });
    return keys
      .filter((key) => before.get(key) !== this.#objects.get(key))
      .sort()
      .map(show)
      .join('');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cluster.stop();
  }

  async #list(path: string): Promise<{ metadata: { resourceVersion: string }; items: KubeObject[] }> {
    return JSON.parse(String((await this.#cluster.client.raw({ method: 'GET', path })).body)) as never;
  }
}

/** Leaves out what controllers and nodes write. */
function writtenParts({ metadata, ...rest }: KubeObject): object {
  const managedFields = metadata.managedFields
    ?.filter(({ manager = '' }) => !/^kube-|^kubelet|controller|^nodes$/.test(manager))
    .map(
      ({ manager, operation, subresource, fieldsV1 }) =>
        `${manager} ${operation} ${subresource} ${JSON.stringify(fieldsV1)}`,
    )
    .map((entry) => entry.replace('wherry', 'kubectl'))
    .sort();
  return { ...rest, status: undefined, metadata: { ...metadata, resourceVersion: undefined, managedFields } };
}

export function hideRandomParts(text: string): string {
  return hideAges(
    text
      // Names and times of the files of diff and edit.
      .replaceAll(/(?<=\/(?:LIVE|MERGED)-|kubectl-edit-)\w+/g, 'RANDOM')
      .replaceAll(/^([-+]{3} \S+)\t.*$/gm, '$1')
      .replaceAll(/\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, 'UID')
      .replaceAll(/-[bcdfghj-np-tv-xz24-9]{5}\b/g, '-RANDOM')
      .replaceAll(/\b10\.(96|244)\.\d+\.\d+|127\.0\.0\.1:\d+/g, 'ADDRESS')
      .replaceAll(/(?<=[nN]odePort"?: ?)3(?!00[89]0)\d{4}/g, 'PORT')
      .replaceAll(/-----BEGIN [^-]+-----[^-]+|\b(LS0tLS1|eyJ)[\w+/=.-]{200,}/g, 'KEY')
      .replaceAll(/((?:resourceVersion|Resource Version)\\?"?: *\\?"?)\d+/g, '$1VERSION')
      .replaceAll(/(?<=\(lasts )\w+/g, 'AGE')
      .replaceAll(/(?<=RenewTime: +)\w{3}, \d\d \w{3} \d{4} [\d:]{8}/g, 'TIME')
      .replaceAll(/\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[-+]\d\d:\d\d)\b/g, 'TIME'),
  );
}
