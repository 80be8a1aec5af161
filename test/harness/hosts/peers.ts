import type { Pod } from '@wherry/api';
import { controlPort } from '../network/peer-client.ts';

export { Agent, controlPort, type Peer, peer } from '../network/peer-client.ts';

/** The image of the agent, as `repository:tag`. Its entry point is peer.ts. */
export const peerImage = 'wherry-test/peer:1';

export interface PeerPod {
  name: string;
  namespace?: string;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  /** The name of the node; undefined for any. */
  node?: string | undefined;
  /** Ports besides the control port, such as `tcp:80`, or `first:HOST:PORT` for a connection at the start. */
  serve?: readonly string[];
  spec?: Partial<Pod['spec']>;
}

export function peerPod({ name, namespace = 'default', labels, annotations, node, serve = [], spec }: PeerPod): Pod {
  return {
    metadata: { name, namespace, labels: labels ?? { app: name }, annotations },
    spec: { ...peerSpec(serve), ...(node !== undefined && { nodeName: node }), ...spec },
  };
}

/** Returns the spec of a pod with an agent, also for pod templates. */
export function peerSpec(serve: readonly string[] = []): Pod['spec'] {
  return {
    terminationGracePeriodSeconds: 2,
    containers: [
      {
        name: 'peer',
        image: peerImage,
        imagePullPolicy: 'Never',
        args: [String(controlPort), ...serve],
        ports: serve.filter(isPort).map((port) => {
          const [protocol, number] = port.split(':') as [string, string];
          return { name: port.replace(':', '-'), containerPort: Number(number), protocol: protocol.toUpperCase() };
        }),
        readinessProbe: { httpGet: { path: '/ready', port: controlPort }, periodSeconds: 1 },
      },
    ],
  } as Pod['spec'];
}

function isPort(words: string): boolean {
  return !words.startsWith('first:');
}
