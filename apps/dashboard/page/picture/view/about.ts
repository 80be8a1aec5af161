import type { ComponentKind } from '../model/component.ts';

export interface About {
  readonly title: string;
  /** A short description for the card of the component. */
  readonly purpose: string;
  /** A paragraph that explains the component to people who are new to Kubernetes. */
  readonly text: string;
  /** Folder of the component in Wherry's repository. Undefined for programs that are not part of Wherry. */
  readonly source: string | undefined;
}

export const about: Readonly<Record<ComponentKind, About>> = {
  apiserver: {
    title: 'API server',
    purpose: 'Everybody reads and writes here',
    text: 'The centre of the cluster. Everybody writes here what they want and reads here what there is. It checks each request, saves the result in its store, and tells all who watch. The other components never talk to each other: they only react to what changes here.',
    source: 'apps/apiserver',
  },
  controllers: {
    title: 'Controllers',
    purpose: 'Turn wishes into objects',
    text: 'Some thirty small loops. Each one compares what is wanted with what exists, and removes the difference. The Deployment controller creates a ReplicaSet for each version of an application, the ReplicaSet controller creates the missing pods, and the EndpointSlice controller lists the addresses behind each Service.',
    source: 'apps/controller-manager',
  },
  scheduler: {
    title: 'Scheduler',
    purpose: 'Chooses a node for each new pod',
    text: 'It waits for pods without a node. For each one it drops the nodes that do not fit, gives points to the others, and writes the name of the best one into the pod. It starts nothing itself.',
    source: 'apps/scheduler',
  },
  kubelet: {
    title: 'Kubelet',
    purpose: 'Runs the pods of this node',
    text: 'The agent on each node. When the scheduler has given a pod to its node, it pulls the images, connects the network, starts the containers, and checks them from then on. It reports to the API server how the pod is.',
    source: 'apps/kubelet',
  },
  proxy: {
    title: 'Kube-proxy',
    purpose: 'Leads traffic to ready pods',
    text: 'A Service has one address for many pods. The kube-proxy of each node writes rules into the kernel, which send a connection to this address on to one of the pods that are ready. It reads the addresses of the pods from EndpointSlices.',
    source: 'apps/kube-proxy',
  },
  dns: {
    title: 'DNS',
    purpose: 'Finds Services by name',
    text: 'Pods ask it for the address of a name such as web.default.svc. It watches Services and their endpoints, and answers from memory.',
    source: 'apps/cluster-dns',
  },
  metrics: {
    title: 'Metrics',
    purpose: 'Collects CPU and memory',
    text: 'It asks the kubelets how much CPU and memory each pod uses. The command kubectl top and the autoscaler read the result.',
    source: 'apps/metrics-server',
  },
  cloud: {
    title: 'Balancers',
    purpose: 'Gives Services public addresses',
    text: 'The cloud controller manager gives an address to each Service of type LoadBalancer. In a cloud it would ask the provider for one; here it uses the addresses of the nodes, or a pool of its own.',
    source: 'apps/cloud-controller-manager',
  },
  host: {
    title: 'Wherry',
    purpose: 'Keeps the components running',
    text: 'Wherry on the hosts of the cluster. It asks each API server regularly whether it is alive, and restarts one that hangs. It also reads the addresses of the API servers, and applies the manifests of the cluster’s folder.',
    source: 'apps/wherry/src/daemons/supervisor/liveness-monitor.ts',
  },
  client: {
    title: 'Client',
    purpose: 'Sends requests',
    text: 'A program that somebody uses, such as kubectl. It has the same interface to the API server as the components of the cluster, and only different permissions.',
    source: undefined,
  },
};

/** Controllers that have their own label in the picture. All other controllers share one label. */
export const shownControllers = [
  'Deployment',
  'ReplicaSet',
  'StatefulSet',
  'DaemonSet',
  'Job',
  'EndpointSlice',
] as const;
