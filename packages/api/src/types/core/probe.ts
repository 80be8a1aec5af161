import {
  int32,
  int64,
  intOrString,
  list,
  object,
  optional,
  pointer,
  required,
  string,
  type Static,
} from '@wherry/apimachinery';
import { GRPCProbeMode, HTTPProtocol, Signal, URIScheme } from '../enums.ts';
import { inlineMessage } from '../numbering.ts';

export const ExecAction = object('io.k8s.api.core.v1.ExecAction', {
  command: optional(1, list(string, { listType: 'atomic' }), 'Command and its arguments. It is not run in a shell.'),
});
export type ExecAction = Static<typeof ExecAction>;

export const HTTPHeader = object('io.k8s.api.core.v1.HTTPHeader', {
  name: required(1, string, 'Name of the HTTP header.'),
  value: required(2, string, 'Value of the HTTP header.'),
});
export type HTTPHeader = Static<typeof HTTPHeader>;

export const HTTPGetAction = object('io.k8s.api.core.v1.HTTPGetAction', {
  host: optional(3, string, 'Host to connect to. Defaults to the IP address of the pod.'),
  httpHeaders: optional(5, list(HTTPHeader, { listType: 'atomic' }), 'HTTP headers to send with the request.'),
  path: optional(1, string, 'Path of the request.'),
  port: required(2, intOrString, 'Number or name of the port to connect to.'),
  protocol: pointer(6, HTTPProtocol, 'Version of HTTP: HTTP1, or HTTP2 without TLS.'),
  scheme: optional(4, URIScheme, 'Scheme of the request: HTTP (the default) or HTTPS.'),
});
export type HTTPGetAction = Static<typeof HTTPGetAction>;

export const SleepAction = object('io.k8s.api.core.v1.SleepAction', {
  seconds: required(1, int64, 'Time to sleep, in seconds.'),
});
export type SleepAction = Static<typeof SleepAction>;

export const TCPSocketAction = object('io.k8s.api.core.v1.TCPSocketAction', {
  host: optional(2, string, 'Host to connect to. Defaults to the IP address of the pod.'),
  port: required(1, intOrString, 'Number or name of the port to connect to.'),
});
export type TCPSocketAction = Static<typeof TCPSocketAction>;

export const LifecycleHandler = object('io.k8s.api.core.v1.LifecycleHandler', {
  exec: optional(1, ExecAction, 'Command to run in the container.'),
  httpGet: optional(2, HTTPGetAction, 'HTTP GET request to send.'),
  sleep: optional(4, SleepAction, 'Time to wait.'),
  tcpSocket: optional(3, TCPSocketAction, 'Deprecated: not supported for lifecycle actions.'),
});
export type LifecycleHandler = Static<typeof LifecycleHandler>;

export const Lifecycle = object('io.k8s.api.core.v1.Lifecycle', {
  postStart: optional(
    1,
    LifecycleHandler,
    'Action to run right after the container has been created. If it fails, the container is stopped.',
  ),
  preStop: optional(2, LifecycleHandler, 'Action to run before the container receives its stop signal.'),
  stopSignal: pointer(3, Signal, 'Signal for stopping the container. Defaults to that of the image, or SIGTERM.'),
});
export type Lifecycle = Static<typeof Lifecycle>;

export const GRPCAction = object('io.k8s.api.core.v1.GRPCAction', {
  mode: pointer(3, GRPCProbeMode, 'Whether the connection is encrypted: Plaintext or TLS.'),
  port: required(1, int32, 'Port number of the gRPC service.'),
  service: pointer(2, string, 'Name of the service to check, which is sent in the health check request.'),
});
export type GRPCAction = Static<typeof GRPCAction>;

const inProbeHandler = inlineMessage(1, 'ProbeHandler');

export const Probe = object(
  'io.k8s.api.core.v1.Probe',
  {
    exec: optional(
      inProbeHandler(1),
      ExecAction,
      'Command to run in the container. The probe succeeds if its exit code is 0.',
    ),
    failureThreshold: optional(
      6,
      int32,
      'Number of consecutive failures after which the probe counts as failed. Defaults to 3.',
    ),
    grpc: optional(inProbeHandler(4), GRPCAction, 'gRPC health check to call.'),
    httpGet: optional(
      inProbeHandler(2),
      HTTPGetAction,
      'HTTP GET request to send. The probe succeeds if the status code is from 200 to 399.',
    ),
    initialDelaySeconds: optional(2, int32, 'Time in seconds between the start of the container and the first probe.'),
    periodSeconds: optional(4, int32, 'Time in seconds between two probes. Defaults to 10.'),
    successThreshold: optional(
      5,
      int32,
      'Number of consecutive successes after which a failed probe counts as successful again. Defaults to 1.',
    ),
    tcpSocket: optional(
      inProbeHandler(3),
      TCPSocketAction,
      'TCP port to connect to. The probe succeeds if the connection is accepted.',
    ),
    terminationGracePeriodSeconds: pointer(
      7,
      int64,
      'Time in seconds that the container has to exit after this probe failed. Overrides that of the pod.',
    ),
    timeoutSeconds: optional(3, int32, 'Timeout of the probe in seconds. Defaults to 1.'),
  },
  { doc: 'A periodic health check of a container.' },
);
export type Probe = Static<typeof Probe>;
