import type { Container, ContainerPort, ContainerState, ContainerStatus, EnvVar, Probe } from '@wherry/api';
import { quantityMilliValue } from '@wherry/apimachinery';
import { joinHostPort } from '@wherry/basics';
import { formatLocalTime, type DescriptionWriter } from './description-writer.ts';

export interface WriteContainersOptions {
  /**
   * Indentation of the title: two spaces in a pod template, none in a pod. In a pod template, the container names are
   * also indented by one more space than in a pod.
   */
  readonly space: string;
  readonly statuses?: readonly ContainerStatus[] | undefined;
  readonly fieldValue?: ((path: string) => string) | undefined;
}

export function writeContainers(
  writer: DescriptionWriter,
  title: string,
  containers: readonly Container[],
  options: WriteContainersOptions,
): void {
  writer.line(0, `${options.space}${title}:${containers.length === 0 ? ' <none>' : ''}`);
  for (const container of containers) {
    const status = options.statuses?.find((s) => s.name === container.name);
    writeContainerInfo(writer, container, status, options.space);
    writeList(writer, 'Command', container.command);
    writeList(writer, 'Args', container.args);
    if (status) {
      writeState(writer, 'State', status.state);
      if (status.lastState?.terminated) writeState(writer, 'Last State', status.lastState);
      writer.line(2, `Ready:\t${status.ready ? 'True' : 'False'}`);
      writer.line(2, `Restart Count:\t${status.restartCount}`);
    }
    writeResources(writer, 2, container.resources);
    if (container.livenessProbe) writer.line(2, `Liveness:\t${formatProbe(container.livenessProbe)}`);
    if (container.readinessProbe) writer.line(2, `Readiness:\t${formatProbe(container.readinessProbe)}`);
    if (container.startupProbe) writer.line(2, `Startup:\t${formatProbe(container.startupProbe)}`);
    writeEnvFrom(writer, container);
    writer.line(2, `Environment:${container.env?.length ? '' : '\t<none>'}`);
    for (const env of container.env ?? []) writeEnv(writer, env, container, options.fieldValue);
    writeMounts(writer, container);
  }
}

function writeContainerInfo(
  writer: DescriptionWriter,
  container: Container,
  status: ContainerStatus | undefined,
  space: string,
): void {
  writer.line(1, `${space ? ' ' : ''}${container.name}:`);
  if (status) writer.line(2, `Container ID:\t${status.containerID ?? ''}`);
  writer.line(2, `Image:\t${container.image ?? ''}`);
  if (status) writer.line(2, `Image ID:\t${status.imageID}`);
  const portText = (port: number, p: ContainerPort): string =>
    `${port}/${p.protocol ?? 'TCP'}${p.name ? ` (${p.name})` : ''}`;
  const ports = (container.ports ?? []).map((p) => portText(p.containerPort, p));
  const hostPorts = (container.ports ?? []).map((p) => portText(p.hostPort ?? 0, p));
  writer.line(2, `${ports.length > 1 ? 'Ports' : 'Port'}:\t${ports.join(', ') || '<none>'}`);
  writer.line(2, `${hostPorts.length > 1 ? 'Host Ports' : 'Host Port'}:\t${hostPorts.join(', ') || '<none>'}`);
  const seccomp = container.securityContext?.seccompProfile;
  if (seccomp) {
    writer.line(2, `SeccompProfile:\t${seccomp.type}`);
    if (seccomp.type === 'Localhost') writer.line(3, `LocalhostProfile:\t${seccomp.localhostProfile ?? ''}`);
  }
}

function writeList(writer: DescriptionWriter, title: string, items: readonly string[] | undefined): void {
  if (!items?.length) return;
  writer.line(2, `${title}:`);
  for (const item of items) for (const line of item.split('\n')) writer.line(3, line);
}

function writeState(writer: DescriptionWriter, title: string, state: ContainerState | undefined): void {
  if (state?.running) {
    writer.line(2, `${title}:\tRunning`);
    writer.line(3, `Started:\t${formatLocalTime(state.running.startedAt)}`);
  } else if (state?.terminated) {
    const { reason, message, exitCode, signal, startedAt, finishedAt } = state.terminated;
    writer.line(2, `${title}:\tTerminated`);
    if (reason) writer.line(3, `Reason:\t${reason}`);
    if (message) writer.line(3, `Message:\t${message}`);
    writer.line(3, `Exit Code:\t${exitCode}`);
    if (signal) writer.line(3, `Signal:\t${signal}`);
    writer.line(3, `Started:\t${formatLocalTime(startedAt)}`);
    writer.line(3, `Finished:\t${formatLocalTime(finishedAt)}`);
  } else {
    writer.line(2, `${title}:\tWaiting`);
    if (state?.waiting?.reason) writer.line(3, `Reason:\t${state.waiting.reason}`);
  }
}

export function writeResources(writer: DescriptionWriter, level: number, resources: Container['resources']): void {
  for (const [title, amounts = {}] of Object.entries({ Limits: resources?.limits, Requests: resources?.requests })) {
    const names = Object.keys(amounts).toSorted();
    if (names.length > 0) writer.line(level, `${title}:`);
    for (const name of names) writer.line(level + 1, `${name}:\t${amounts[name]}`);
  }
}

/** Escapes a path as Go's URLs do, even its question mark. */
function escapePath(path: string): string {
  return encodeURI(path.toWellFormed()).replaceAll(
    /[?#!'()*]/g,
    (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

function formatProbe(probe: Probe): string {
  const { initialDelaySeconds = 0, timeoutSeconds = 0, periodSeconds = 0 } = probe;
  const { successThreshold = 0, failureThreshold = 0 } = probe;
  const times = `delay=${initialDelaySeconds}s timeout=${timeoutSeconds}s period=${periodSeconds}s successThreshold=${successThreshold} failureThreshold=${failureThreshold}`;
  if (probe.exec) return `exec [${(probe.exec.command ?? []).join(' ')}] ${times}`;
  if (probe.httpGet) {
    const { scheme = 'HTTP', host = '', port, path = '' } = probe.httpGet;
    const absolute = path.startsWith('/') || path === '' ? path : `/${path}`;
    return `http-get ${scheme.toLowerCase()}://${joinHostPort(host, port)}${escapePath(absolute)} ${times}`;
  }
  if (probe.tcpSocket) return `tcp-socket ${probe.tcpSocket.host ?? ''}:${probe.tcpSocket.port} ${times}`;
  if (probe.grpc) return `grpc <pod>:${probe.grpc.port} ${probe.grpc.service ?? ''} ${times}`;
  return `unknown ${times}`;
}

function writeEnvFrom(writer: DescriptionWriter, container: Container): void {
  if (!container.envFrom?.length) return;
  writer.line(2, 'Environment Variables from:');
  for (const { configMapRef, secretRef, prefix } of container.envFrom) {
    const reference = configMapRef ?? secretRef;
    const kind = configMapRef ? 'ConfigMap' : 'Secret';
    const withPrefix = prefix ? ` with prefix '${prefix}'` : '';
    writer.line(3, `${reference?.name ?? ''}\t${kind}${withPrefix}\tOptional: ${reference?.optional ?? false}`);
  }
}

function writeEnv(
  writer: DescriptionWriter,
  env: EnvVar,
  container: Container,
  fieldValue: WriteContainersOptions['fieldValue'],
): void {
  const from = env.valueFrom;
  if (!from) {
    (env.value ?? '').split('\n').forEach((line, i) => writer.line(3, i === 0 ? `${env.name}:\t${line}` : `\t${line}`));
  } else if (from.fieldRef) {
    const { apiVersion = 'v1', fieldPath } = from.fieldRef;
    writer.line(3, `${env.name}:\t${fieldValue?.(fieldPath) ?? ''} (${apiVersion}:${fieldPath})`);
  } else if (from.resourceFieldRef) {
    const { resource, divisor } = from.resourceFieldRef;
    const value = resourceValue(container, resource, divisor);
    const isUnlimited = value === '0' && ['limits.cpu', 'limits.memory'].includes(resource);
    writer.line(3, `${env.name}:\t${isUnlimited ? 'node allocatable' : value} (${resource})`);
  } else if (from.secretKeyRef) {
    const { key, name, optional = false } = from.secretKeyRef;
    writer.line(3, `${env.name}:\t<set to the key '${key}' in secret '${name}'>\tOptional: ${optional}`);
  } else if (from.configMapKeyRef) {
    const { key, name, optional = false } = from.configMapKeyRef;
    writer.line(3, `${env.name}:\t<set to the key '${key}' of config map '${name}'>\tOptional: ${optional}`);
  }
}

/** Returns a container's resource such as `limits.cpu` in units of the divisor, rounded up, or 0 if it is not set. */
function resourceValue(container: Container, path: string, divisor: string | undefined): string {
  const [what = '', ...name] = path.split('.');
  const amount = container.resources?.[what as 'limits' | 'requests']?.[name.join('.')];
  if (amount === undefined) return '0';
  const unit = divisor === undefined || quantityMilliValue(divisor) === 0 ? 1000 : quantityMilliValue(divisor);
  return String(Math.ceil(quantityMilliValue(amount) / unit));
}

function writeMounts(writer: DescriptionWriter, container: Container): void {
  const mounts = (container.volumeMounts ?? []).toSorted((a, b) => (a.mountPath < b.mountPath ? -1 : 1));
  writer.line(2, `Mounts:${mounts.length === 0 ? '\t<none>' : ''}`);
  for (const { mountPath, name, readOnly, subPath } of mounts) {
    const flags: string[] = [readOnly ? 'ro' : 'rw'];
    if (subPath) flags.push(`path=${JSON.stringify(subPath)}`);
    writer.line(3, `${mountPath} from ${name} (${flags.join(',')})`);
  }
  const devices = (container.volumeDevices ?? []).toSorted((a, b) => (a.devicePath < b.devicePath ? -1 : 1));
  // kubectl repeats the `<none>` of the mounts here.
  if (devices.length > 0) writer.line(2, `Devices:${mounts.length === 0 ? '\t<none>' : ''}`);
  for (const { devicePath, name } of devices) writer.line(3, `${devicePath} from ${name}`);
}
