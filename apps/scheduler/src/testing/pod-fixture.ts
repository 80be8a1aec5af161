import type { Container, Node, Pod } from '@wherry/api';

/** Fields of a node or pod for tests. Quantities are those of the whole node or of the app container. */
export interface NodeFixtureOptions {
  name: string;
  cpu?: string | number;
  memory?: string;
  pods?: number;
  labels?: Record<string, string>;
  other?: Record<string, string>;
  images?: Record<string, number>;
  taints?: string[];
  unschedulable?: boolean;
}
export interface PodFixtureOptions {
  name: string;
  /** Name of the node to which the pod is bound. */
  on?: string;
  namespace?: string;
  labels?: Record<string, string>;
  startTime?: string;
  cpu?: string | number;
  memory?: string;
  other?: Record<string, string>;
  image?: string;
  init?: { cpu?: string; memory?: string; sidecar?: boolean }[];
  ports?: number[];
  spec?: Partial<Pod['spec']>;
}

export function nodeFixture(options: NodeFixtureOptions): Node {
  const { name, cpu = 4, memory = '8Gi', pods = 110, labels, other, images, taints, unschedulable } = options;
  return {
    metadata: { name, labels: { 'kubernetes.io/hostname': name, ...labels }, uid: `node-${name}` },
    spec: { unschedulable, taints: taints?.map(taint) },
    status: {
      allocatable: { cpu: String(cpu), memory, pods: String(pods), ...other },
      images: Object.entries(images ?? {}).map(([image, sizeBytes]) => ({ names: [image], sizeBytes })),
    },
  };
}

export function podFixture(options: PodFixtureOptions): Pod {
  const { name, on, namespace = 'default', labels, startTime, cpu, memory, other } = options;
  const { image = 'app:1', init, ports, spec } = options;
  const requests = {
    ...(cpu === undefined ? {} : { cpu: String(cpu) }),
    ...(memory === undefined ? {} : { memory }),
    ...other,
  };
  const container: Container = {
    name: 'app',
    image,
    resources: { requests },
    ports: ports?.map((port) => ({ containerPort: port, hostPort: port, protocol: 'TCP' })),
  };
  const initContainers = init?.map((one, i): Container => {
    const requested: Record<string, string> = {};
    if (one.cpu) requested['cpu'] = one.cpu;
    if (one.memory) requested['memory'] = one.memory;
    const restartPolicy = one.sidecar === true ? 'Always' : undefined;
    return { name: `init${i}`, image, resources: { requests: requested }, restartPolicy };
  });
  return {
    metadata: { name, namespace, labels, uid: `pod-${name}` },
    spec: { containers: [container], initContainers, nodeName: on, ...spec },
    status: startTime === undefined ? undefined : { startTime },
  };
}

/** Parses a taint of the form `key=value:Effect`. */
function taint(text: string) {
  const [pair = '', effect = ''] = text.split(':');
  const [key = '', value] = pair.split('=');
  return { key, value, effect };
}
