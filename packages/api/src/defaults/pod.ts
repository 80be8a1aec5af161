import type { Container, EphemeralContainer } from '../types/core/container.ts';
import type { PodStatus } from '../types/core/pod-status.ts';
import type { Pod, PodSpec } from '../types/core/pod.ts';
import type { HTTPGetAction, LifecycleHandler, Probe } from '../types/core/probe.ts';
import { defaultRequestsAndHostPorts } from '../logic/upstream/scheduling.ts';
import { defaultPullPolicy } from './pull-policy.ts';
import { defaultResourceList } from './resource-list.ts';
import { defaultFieldRef, defaultVolume } from './storage.ts';

function defaultContainer(container: Container | EphemeralContainer): void {
  container.imagePullPolicy ||= defaultPullPolicy(container.image);
  container.terminationMessagePath ||= '/dev/termination-log';
  container.terminationMessagePolicy ||= 'File';
  container.resources ??= {};
  defaultResourceList(container.resources.limits);
  defaultResourceList(container.resources.requests);
  for (const port of container.ports ?? []) port.protocol ||= 'TCP';
  for (const { valueFrom } of container.env ?? []) {
    if (valueFrom?.fieldRef !== undefined) defaultFieldRef(valueFrom.fieldRef);
    if (valueFrom?.fileKeyRef !== undefined) valueFrom.fileKeyRef.optional ??= false;
    if (valueFrom?.resourceFieldRef !== undefined) valueFrom.resourceFieldRef.divisor ??= '0';
  }
  for (const probe of [container.livenessProbe, container.readinessProbe, container.startupProbe]) {
    if (probe !== undefined) defaultProbe(probe);
  }
  for (const handler of [container.lifecycle?.postStart, container.lifecycle?.preStop]) {
    if (handler !== undefined) defaultLifecycleHandler(handler);
  }
}

function defaultProbe(probe: Probe): void {
  probe.timeoutSeconds ||= 1;
  probe.periodSeconds ||= 10;
  probe.successThreshold ||= 1;
  probe.failureThreshold ||= 3;
  if (probe.httpGet !== undefined) defaultHttpGet(probe.httpGet);
  if (probe.grpc !== undefined) probe.grpc.service ??= '';
}

function defaultLifecycleHandler(handler: LifecycleHandler): void {
  if (handler.httpGet !== undefined) defaultHttpGet(handler.httpGet);
}

function defaultHttpGet(action: HTTPGetAction): void {
  action.path ||= '/';
  action.scheme ||= 'HTTP';
}

export function defaultPod(pod: Pod): void {
  const { spec } = pod;
  // These defaults only apply to pods, not to pod templates.
  defaultRequestsAndHostPorts(spec);
  spec.enableServiceLinks ??= true;
  if ((spec.terminationGracePeriodSeconds ?? 0) < 0) spec.terminationGracePeriodSeconds = 1;
  defaultPodSpec(spec);
  if (pod.status !== undefined) defaultPodIps(pod.status);
}

/** The older field podIP always equals the first entry of podIPs. If the client sends different ones, podIP counts. */
function defaultPodIps(status: PodStatus): void {
  const first = status.podIPs?.[0]?.ip;
  if (!status.podIP) status.podIP = first;
  else if (first !== status.podIP) status.podIPs = [{ ip: status.podIP }];
}

/** Sets the defaults of a pod spec, in a pod or a pod template. */
export function defaultPodSpec(spec: PodSpec): void {
  spec.dnsPolicy ||= 'ClusterFirst';
  spec.restartPolicy ||= 'Always';
  spec.terminationGracePeriodSeconds ??= 30;
  spec.securityContext ??= {};
  spec.schedulerName ||= 'default-scheduler';
  // The deprecated field serviceAccount always has the value of serviceAccountName.
  if (spec.serviceAccountName) spec.serviceAccount = spec.serviceAccountName;
  else if (spec.serviceAccount) spec.serviceAccountName = spec.serviceAccount;
  defaultResourceList(spec.overhead);
  for (const volume of spec.volumes ?? []) defaultVolume(volume);
  for (const container of spec.initContainers ?? []) defaultContainer(container);
  for (const container of spec.containers) defaultContainer(container);
  for (const container of spec.ephemeralContainers ?? []) defaultContainer(container);
}
