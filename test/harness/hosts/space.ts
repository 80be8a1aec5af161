import { StatusError } from '@wherry/apimachinery';
import { namespaces, pods, services, type Pod, type Service } from '@wherry/api';
import { eventually } from '../wait.ts';
import type { Cluster } from './cluster.ts';
import { type Peer, peerPod, type PeerPod } from './peers.ts';

/** A namespace for one test, with its objects. */
export class Space implements AsyncDisposable {
  readonly name: string;
  readonly cluster: Cluster;

  private constructor(cluster: Cluster, name: string) {
    this.cluster = cluster;
    this.name = name;
  }

  static async open(cluster: Cluster, name: string, labels: Record<string, string> = {}): Promise<Space> {
    await cluster.client.resource(namespaces).create({ metadata: { name, labels }, spec: {} });
    return new Space(cluster, name);
  }

  /** Creates a pod. Retries until a controller has created the service account of the namespace. */
  pod(pod: PeerPod): Promise<Pod> {
    return eventually(`pod ${pod.name} is created`, async () =>
      this.cluster.client.resource(pods).create(peerPod({ ...pod, namespace: this.name })),
    );
  }

  /** Creates pods and waits until they are ready. Returns each with its agent. */
  async peers(wanted: readonly PeerPod[]): Promise<Map<string, { pod: Pod; peer: Peer }>> {
    await Promise.all(wanted.map((pod) => this.pod(pod)));
    const found = new Map<string, { pod: Pod; peer: Peer }>();
    for (const { name } of wanted) {
      const pod = await this.cluster.readyPod(this.name, name);
      found.set(name, { pod, peer: await this.cluster.peer(pod) });
    }
    return found;
  }

  service(name: string, spec: Service['spec']): Promise<Service> {
    return this.cluster.client.resource(services).create({ metadata: { name, namespace: this.name }, spec });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const resource = this.cluster.client.resource(namespaces);
    await resource.delete(this.name);
    await eventually(`${this.name} is gone`, async () => {
      try {
        await resource.get(this.name);
        return false;
      } catch (error) {
        if (error instanceof StatusError && error.code === 404) return true;
        throw error;
      }
    });
  }
}
