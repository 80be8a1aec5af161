import type { Container } from '@wherry/api';
import { shellWord } from '@wherry/basics/shell-word';
import type { Fact } from './describe.ts';

type Probe = NonNullable<Container['livenessProbe']>;
type Hook = NonNullable<NonNullable<Container['lifecycle']>['preStop']>;

/** Describes the probes and the hooks of a container in sentences. */
export function probeFacts({ startupProbe, readinessProbe, livenessProbe, lifecycle }: Container): Fact[] {
  const restart = 'the container is stopped, and restarted if the restart policy allows it';
  return [
    ['Startup probe', describeProbe(startupProbe, restart)],
    ['Readiness probe', describeProbe(readinessProbe, 'the pod is not ready')],
    ['Liveness probe', describeProbe(livenessProbe, restart)],
    ['After the start', describeAction(lifecycle?.postStart)],
    ['Before the stop', describeAction(lifecycle?.preStop)],
    ['Stop signal', lifecycle?.stopSignal ?? ''],
  ];
}

function describeProbe(probe: Probe | undefined, consequence: string): string {
  if (probe === undefined) return '';
  const { initialDelaySeconds, periodSeconds = 10, timeoutSeconds = 1, terminationGracePeriodSeconds } = probe;
  const { failureThreshold = 3, successThreshold = 1 } = probe;
  const delay = initialDelaySeconds ? `, first after ${initialDelaySeconds} s` : '';
  const failures = failureThreshold === 1 ? 'one failure' : `${failureThreshold} failures in a row`;
  const lines = [
    describeAction(probe),
    `Every ${periodSeconds} s${delay}, with a timeout of ${timeoutSeconds} s.`,
    `After ${failures}, ${consequence}.`,
  ];
  if (successThreshold > 1) lines.push(`It needs ${successThreshold} successes in a row to pass.`);
  if (terminationGracePeriodSeconds) lines.push(`The container has ${terminationGracePeriodSeconds} s to stop.`);
  return lines.join('\n');
}

function describeAction({ httpGet, tcpSocket, grpc, exec, sleep }: Probe & Hook = {}): string {
  const at = ({ host, port }: { host?: string | undefined; port: number | string }): string =>
    host ? `port ${port} of ${host}` : `port ${port}`;
  if (httpGet !== undefined) {
    const headers = (httpGet.httpHeaders ?? []).map(({ name, value }) => `, ${name}: ${value}`).join('');
    const version = httpGet.protocol === 'HTTP2' ? '/2' : '';
    return `${httpGet.scheme ?? 'HTTP'}${version} GET ${httpGet.path || '/'} on ${at(httpGet)}${headers}`;
  }
  if (tcpSocket !== undefined) return `TCP connection to ${at(tcpSocket)}`;
  if (grpc !== undefined) {
    const service = grpc.service ? ` of ${grpc.service}` : '';
    return `gRPC health check${service} on ${at(grpc)}${grpc.mode === 'TLS' ? ' with TLS' : ''}`;
  }
  if (exec !== undefined) return `Runs ${(exec.command ?? []).map(shellWord).join(' ')}`;
  return sleep === undefined ? '' : `Waits ${sleep.seconds} s`;
}
