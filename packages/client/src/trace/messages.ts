/** Messages of the apiserver's trace (docs/tracing.md). */
export type TraceMessage = TraceOpened | TraceStore | TraceRequest | TraceEvent | TraceConnection | TraceLost;

export interface TraceOpened {
  readonly type: 'OPENED';
  readonly time: string;
  /** host:port of the apiserver. */
  readonly apiserver: string;
}

export interface TraceStore {
  readonly type: 'STORE';
  readonly time: string;
  /** Whether this apiserver's process contains the leader of the replicated store. */
  readonly isLeader: boolean;
}

export interface TraceLost {
  readonly type: 'LOST';
  readonly count: number;
}

interface Sender {
  readonly user: string;
  readonly userAgent: string;
  /** Address of the client. */
  readonly from?: string;
}

/** The object of a request or watch event. For Secrets, the UID and the resource version are omitted. */
interface Subject {
  readonly group?: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly owners?: readonly { readonly kind: string; readonly name: string; readonly uid: string }[];
  /** Node of a pod. */
  readonly node?: string;
  /** Phase of a pod. */
  readonly phase?: string;
  /** Whether a pod is ready. */
  readonly ready?: boolean;
  /** Whether the deletion of a pod was requested. */
  readonly deleting?: boolean;
}

export interface TraceRequest extends Sender, Subject {
  readonly type: 'REQUEST';
  readonly time: string;
  readonly endTime: string;
  readonly verb: string;
  readonly code?: number;
  /** Path of a request that is not for a resource. Such a request has no kind. */
  readonly path?: string;
  readonly kind?: string;
  readonly name?: string;
  readonly subresource?: string;
}

/** A watch event that was sent to a client. */
export interface TraceEvent extends Sender, Subject {
  readonly type: 'EVENT';
  readonly time: string;
  readonly event?: 'ADDED' | 'MODIFIED' | 'DELETED';
  /** Whether the event is DELETED only because the object no longer matches the selector of the watch. */
  readonly stillExists?: boolean;
  readonly kind: string;
  readonly name: string;
}

/** A connection in a simulated network. Only readers with the parameter `connections=true` receive this message. */
export interface TraceConnection {
  readonly type: 'CONNECTION';
  readonly time: string;
  /** Missing if the connection comes from the user's machine, through a NodePort, port-forward or a proxy. */
  readonly from?: ConnectedPod | undefined;
  /** Missing if the connection has reached no pod. */
  readonly to?: ConnectedPod | undefined;
  /** namespace/name of the Service that has the address. */
  readonly service?: string | undefined;
  /** The name that the client has asked DNS for, such as `web`. Missing if the client had the address. */
  readonly dnsName?: string | undefined;
  /** Present if the simulated ingress controller has received the request. */
  readonly ingress?: IngressRequest | undefined;
  /** The place at which a connection has failed. After a failure at `dns`, the address is empty and the port is 0. */
  readonly stoppedAt?: 'dns' | 'ingress' | 'service' | 'network' | 'pod' | undefined;
  readonly address: string;
  readonly port: number;
  readonly outcome: 'connected' | 'refused' | 'dropped';
  /** The cause of a failure, such as "the Service has no ready endpoint". */
  readonly reason?: string | undefined;
}

interface IngressRequest {
  readonly host: string;
  readonly path: string;
  /** namespace/name of the Ingress whose rule matches. */
  readonly name?: string | undefined;
}

interface ConnectedPod {
  readonly namespace: string;
  readonly name: string;
  readonly node: string;
}
