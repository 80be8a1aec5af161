import { type Deployment, type Node, nodes } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { buildInfo, describeBuild } from '@wherry/basics/build-info';
import type { RestClient } from '@wherry/client';
import { versionAnnotation } from '../daemons/managers/versions.ts';
import { getIfExists } from './update-add-on.ts';

const apiServiceName = 'v1.metrics.k8s.io';
/** The minor version of Kubernetes from which on the image of a host serves metrics.k8s.io/v1. */
const firstMinor = 37;

/**
 * Removes the APIService of metrics.k8s.io/v1 from a manifest while a pod may serve only v1beta1. An unavailable
 * APIService would break the discovery of clients, and block the deletion of all namespaces.
 */
export async function withoutUnservedMetrics(
  client: RestClient,
  manifest: readonly KubeObject[],
  force: boolean,
): Promise<{ readonly manifest: readonly KubeObject[]; readonly messages: readonly string[] }> {
  const others = manifest.filter(({ metadata }) => metadata.name !== apiServiceName);
  if (others.length === manifest.length) return { manifest, messages: [] };
  if (!force && (await hasOtherImage(client, manifest))) return { manifest: others, messages: [] };
  const oldNode = await findOldNode(client);
  if (oldNode === undefined) return { manifest, messages: [] };
  const cause = `metrics.k8s.io/v1 is not served yet, because node ${oldNode.metadata.name} has an older version`;
  return { manifest: others, messages: [`${cause}; run "wherry addon enable metrics" when all hosts are upgraded`] };
}

/** Whether a user has replaced the server, for example with upstream's. */
async function hasOtherImage(client: RestClient, manifest: readonly KubeObject[]): Promise<boolean> {
  const wanted = manifest.find(({ kind }) => kind === 'Deployment') as Deployment;
  const live = (await getIfExists(client, wanted)) as Deployment | undefined;
  if (live === undefined) return false;
  const repositoriesOf = ({ spec }: Deployment): string[] =>
    spec.template.spec.containers.map(({ image = '' }) => image.replace(/:[^/]*$/, ''));
  return repositoriesOf(wanted).some((repository) => !repositoriesOf(live).includes(repository));
}

/** Each host builds the image itself, so a pod has the version of its node. */
async function findOldNode(client: RestClient): Promise<Node | undefined> {
  const version = describeBuild(await buildInfo());
  const { items } = await client.resource(nodes).list();
  return items.find(({ metadata, status }) => {
    // An upgrade waits for the annotation, but not for the status.
    if (metadata.annotations?.[versionAnnotation] === version) return false;
    return Number(status?.nodeInfo?.kubeletVersion?.split('.')[1]) < firstMinor;
  });
}
