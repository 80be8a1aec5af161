import type { Pod } from '@wherry/api';
import { findingsAbout, type Finding } from '@wherry/diagnosis';
import { faultViews, type FaultView } from './fault-views.ts';
import type { Shell } from './play.ts';

interface Listed {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

/** The views that exist in every cluster, each with a text that appears when the view has loaded. */
const generalViews = {
  overview: 'attention',
  nodes: 'Pods',
  events: 'Warning',
  picture: 'Kubelet',
  tour: /^Dashboard$/,
  exercises: 'Kubelet',
  kinds: 'NetworkPolicies',
  create: 'Create objects',
};
/** The tabs of a pod, each with a text that appears when the tab has loaded. */
const podTabs = { logs: 'Download', shell: /[#$]\s*$/, usage: 'Memory', yaml: 'apiVersion' };

/**
 * Returns the views of a cluster to which a manifest is applied: the general views, the list of each kind, and the
 * details of each object, pod and node.
 */
export async function viewsOfManifest(shell: Shell, manifest: string): Promise<FaultView[]> {
  const list = async <T = Listed>(args: string): Promise<T[]> => {
    const found = JSON.parse(await shell(`kubectl get ${args} -o json`)) as T & { items?: T[] };
    return found.items ?? [found];
  };
  const applied = await list(`-f '${manifest}'`);
  const namespaces = new Set(applied.map(({ metadata }) => metadata.namespace));
  const pods = (await list<Listed & Pod>('pods -A')).filter(({ metadata }) => namespaces.has(metadata.namespace));
  const { findings } = JSON.parse(await shell('kubectl why -A -o json || true')) as { findings: Finding[] };
  const all: FaultView[] = Object.entries(generalViews).map(([name, text]) => ({
    ...faultViews.find((view) => view.name === name)!,
    text,
  }));
  const [broken] = pods.filter(({ metadata }) => findingsAbout(findings, { kind: 'Pod', ...metadata }).length > 0);
  if (broken !== undefined) {
    const click = new RegExp(`^Pod ${broken.metadata.name} `);
    all.push({ name: 'picture-pod', path: '/picture', click, text: 'Evidence and repair' });
  }
  const healthy = pods.find(({ status }) => status?.containerStatuses?.every(({ ready }) => ready));
  const objects = [...applied.filter(({ kind }) => kind !== 'Pod'), ...pods, ...(await list('nodes'))];
  for (const [kind, ofKind] of Map.groupBy(objects, (object) => object.kind)) {
    const listPath = await pathOfKind(shell, ofKind[0]!);
    all.push({ name: `${kind}-list`, path: listPath, text: ofKind[0]!.metadata.name });
    for (const object of ofKind) {
      const { name, namespace = '-' } = object.metadata;
      const view = { name: `${kind}-${name.slice(0, 20)}`, path: `${listPath}/${namespace}/${name}` };
      const isBroken = findingsAbout(findings, { kind, ...object.metadata }).length > 0;
      all.push({ ...view, text: isBroken ? 'Evidence and repair' : name });
      for (const [tab, text] of Object.entries(podTabs))
        if (object === healthy || (object === broken && tab === 'logs'))
          all.push({ name: `${view.name}-${tab}`, path: `${view.path}?tab=${tab}`, text });
    }
  }
  return all;
}

async function pathOfKind(shell: Shell, { apiVersion, kind }: Listed): Promise<string> {
  const isCore = !apiVersion.includes('/');
  const discovery = await shell(`kubectl get --raw /${isCore ? 'api' : 'apis'}/${apiVersion}`);
  const { resources } = JSON.parse(discovery) as { resources: { name: string; kind: string }[] };
  const plural = resources.find((one) => one.kind === kind && !one.name.includes('/'))!.name;
  return `/objects/${isCore ? 'core/' : ''}${apiVersion}/${plural}`;
}
