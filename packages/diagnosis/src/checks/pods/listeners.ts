import { faultOf, type Fault } from '../../finding.ts';
import { explainTargetPort } from '../../messages/connections.ts';
import type { Failure } from '../../messages/failure.ts';
import { listenersOf } from '../../messages/listeners.ts';
import { hasSelector, podsOfService, portOfProbe } from '../../network/services.ts';
import { titleOf } from '../../wording.ts';

/** Notes a Service whose only port does not lead to the address on which a ready program listens. */
export function* checkListeners(server: Failure): Iterable<Fault> {
  const { view, pod, container, lines } = server;
  // A sidecar may serve the port, and a probe that succeeds shows that the program can be reached.
  const hasSidecar = pod.spec.containers.length > 1 || pod.spec.initContainers?.some((one) => one.restartPolicy);
  if (hasSidecar || portOfProbe(container.readinessProbe ?? container.livenessProbe)) return;
  // Many programs print localhost although they listen on all addresses.
  if (lines.some((line) => line.includes('localhost')) || listenersOf(server).length === 0) return;
  for (const service of view.list('Service', pod.metadata.namespace)) {
    const [port, ...others] = service.spec.ports ?? [];
    if (port === undefined || others.length > 0 || service.spec.clusterIP === 'None') continue;
    const cause =
      hasSelector(service) &&
      podsOfService(view, service).includes(pod) &&
      explainTargetPort(server, service, port, pod);
    if (!cause) continue;
    yield faultOf(service, {
      level: 'note',
      reason: 'TargetPort',
      confidence: 'possible',
      cause: `${titleOf(service)} may not reach ${titleOf(view.topOf(pod))}. ${cause.text}`,
      evidence: [],
      repair: cause.repair,
    });
  }
}
