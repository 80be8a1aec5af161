import { readFileSync } from 'node:fs';
import {
  Container,
  EnvVarSource,
  EphemeralContainer,
  Lifecycle,
  PodSecurityContext,
  PodSpec,
  Probe,
  SecurityContext,
  VolumeMount,
} from '@wherry/api';
import type { ObjectSchema } from '@wherry/apimachinery';
import { expect, test } from 'vitest';

/**
 * The kubelet's treatment of a field of a pod: it applies the field, refuses the pod with an event or a reason, or the
 * field has no meaning for a kubelet. A field without an entry fails the test below.
 */
type Fate =
  | { readonly applied: string }
  | { readonly refused: string; readonly shownBy: string }
  | { readonly unused: string };

/** @param shownBy FILE: NAME of a test, its file below this app, or below test/ */
const applied = (shownBy: string): Fate => ({ applied: shownBy });
const refused = (reason: string, shownBy: string): Fate => ({ refused: reason, shownBy });
const unused = (why: string): Fate => ({ unused: why });

const config = 'src/runtime/docker/settings/container-config.test.ts';
const scenarios = 'src/pod/scenarios.test.ts';
const admission = 'src/pod/admission/admit.test.ts';
const podFiles = 'src/network/pod-files.test.ts';
const onDocker = 'test/node/kubelet/pod-fields.test.ts';
const conformance = 'test/cluster/conformance/pods.test.ts';

const allSettings = applied(`${config}: the fields of a container become Docker settings`);
const namespaces = applied(`${config}: the namespaces of the host are used if the pod asks for them`);
const names = applied(`${podFiles}: the hostname of a pod is its hostnameOverride, its hostname or its name`);
const labels = applied(`${admission}: a pod is refused if the node does not have the labels that it selects`);
const identity = applied('src/pod/settings/container-user.test.ts: settings of the pod and the container are combined');
const groups = applied(
  `${config}: a container is in the groups of its pod, those of its volumes and those of its image`,
);
const macLabels = applied(`${config}: AppArmor profiles and SELinux labels of a container override those of its pod`);
const seccomp = applied(`${config}: seccomp profiles come from the runtime or the node`);
const variables = applied('src/env/container-env.test.ts: variables come from values, fields, resources and objects');
const rules = applied(`${scenarios}: a restart rule decides before the restart policy`);
const scheduler = unused('The scheduler has used it before the kubelet gets the pod.');
const dropped = unused('Its feature is off, so the apiserver drops it.');
const linuxOnly = unused('It is for nodes that run Windows.');

const podSpec: Record<keyof PodSpec, Fate> = {
  activeDeadlineSeconds: applied(`${scenarios}: a pod past its deadline is stopped`),
  affinity: labels,
  automountServiceAccountToken: unused('The apiserver adds the volume with the token.'),
  containers: allSettings,
  dnsConfig: applied(`${podFiles}: dnsConfig is added`),
  dnsPolicy: applied(`${podFiles}: dnsPolicy %s`),
  enableServiceLinks: applied('src/env/container-env.test.ts: variables exist for Services of the same namespace'),
  ephemeralContainers: applied(`${scenarios}: an ephemeral container is started while other containers run`),
  evictionResponders: dropped,
  hostAliases: applied(`${podFiles}: /etc/hosts has the pod’s full name before the short one, and its aliases`),
  hostIPC: namespaces,
  hostNetwork: namespaces,
  hostPID: namespaces,
  hostUsers: refused('FailedCreatePodSandBox', `${onDocker}: a pod with its own user namespace is not started`),
  hostname: names,
  hostnameOverride: names,
  imagePullSecrets: applied(
    'src/images/registry-credentials.test.ts: credentials for one team of a registry are not sent',
  ),
  initContainers: applied(`${scenarios}: of the init containers of a new pod, only the first one starts`),
  nodeName: unused('It selects the kubelet that gets the pod.'),
  nodeSelector: labels,
  os: refused('PodOSNotSupported', `${admission}: a pod for another operating system is refused`),
  overhead: applied(`${admission}: the overhead of a pod counts`),
  preemptionPolicy: scheduler,
  priority: scheduler,
  priorityClassName: applied(
    'src/pod/settings/resource-settings.test.ts: containers that are critical for the node are killed last',
  ),
  readinessGates: applied(`${scenarios}: a pod is ready only if its readiness gates are true`),
  resourceClaims: refused('FailedPrepareDynamicResources', `${onDocker}: a pod with a claim for devices`),
  resources: applied(`${onDocker}: the limits of a pod apply to all its containers together`),
  restartPolicy: applied(`${conformance}: restarts containers always with Always, after failures with OnFailure`),
  runtimeClassName: applied(`${onDocker}: a RuntimeClass selects a handler of the runtime`),
  schedulerName: scheduler,
  schedulingGates: scheduler,
  schedulingGroup: scheduler,
  securityContext: groups,
  serviceAccount: unused('The apiserver copies it to serviceAccountName.'),
  serviceAccountName: applied('src/volumes/objects/tokens.integration.test.ts: the token of a pod is bound to the pod'),
  setHostnameAsFQDN: applied(`${podFiles}: with setHostnameAsFQDN, the full name is the hostname of the kernel`),
  shareProcessNamespace: namespaces,
  subdomain: names,
  terminationGracePeriodSeconds: applied(`${scenarios}: if the sandbox ends, its running containers are stopped`),
  tolerations: applied(`${admission}: a taint that evicts pods also keeps them out, unless they tolerate it`),
  topologySpreadConstraints: scheduler,
  volumes: applied('test/node/kubelet/kubelet.test.ts: a pod runs its init containers in order, then its apps, with'),
};

const container: Record<keyof Container, Fate> = {
  args: applied(`${conformance}: replaces the entrypoint of the image by the command, and passes the args`),
  command: allSettings,
  env: variables,
  envFrom: variables,
  image: applied(`${scenarios}: a container whose image changed is killed`),
  imagePullPolicy: applied('src/runtime/docker/docker.test.ts: the default pull policy depends on the tag'),
  lifecycle: applied(`${conformance}: run as commands after the start and before the stop`),
  livenessProbe: applied(`${scenarios}: a container that fails its liveness probe is killed`),
  name: allSettings,
  ports: applied(`${admission}: two pods can have the same host port on different addresses`),
  readinessProbe: applied(`${scenarios}: a container whose readiness probe fails is not ready`),
  resizePolicy: applied(`${scenarios}: a container is restarted for new limits if its resizePolicy requires it`),
  resources: allSettings,
  restartPolicy: applied(`${scenarios}: a failed init container with the restart policy Never fails the pod`),
  restartPolicyRules: rules,
  securityContext: applied(`${config}: capabilities and privileged mode are passed on`),
  startupProbe: applied(`${scenarios}: app containers wait until a sidecar has started`),
  stdin: allSettings,
  stdinOnce: allSettings,
  terminationMessagePath: applied(`${conformance}: reports the termination message from any file`),
  terminationMessagePolicy: allSettings,
  tty: allSettings,
  volumeDevices: applied(
    'src/volumes/csi/csi-volumes.slow.test.ts: a raw block volume becomes a device of the container',
  ),
  volumeMounts: applied(
    'test/node/kubelet/kubelet.test.ts: a pod runs its init containers in order, then its apps, with',
  ),
  workingDir: allSettings,
};

const notForEphemeral = unused('The apiserver refuses it for ephemeral containers.');

const ephemeralContainer: Record<keyof EphemeralContainer, Fate> = {
  ...container,
  lifecycle: notForEphemeral,
  livenessProbe: notForEphemeral,
  ports: notForEphemeral,
  readinessProbe: notForEphemeral,
  resizePolicy: notForEphemeral,
  resources: notForEphemeral,
  restartPolicy: notForEphemeral,
  restartPolicyRules: notForEphemeral,
  startupProbe: notForEphemeral,
  targetContainerName: namespaces,
};

const thresholds = applied('src/probes/probe-state.test.ts: a container becomes ready again after successThreshold');
const failingProbes = applied(`${conformance}: restart a container if its liveness probe fails`);

const probe: Record<keyof Probe, Fate> = {
  exec: failingProbes,
  failureThreshold: thresholds,
  grpc: failingProbes,
  httpGet: failingProbes,
  initialDelaySeconds: applied(`${conformance}: make a container ready only after the initial delay`),
  periodSeconds: applied(`${conformance}: that succeed cause no restart`),
  successThreshold: thresholds,
  tcpSocket: applied(`${conformance}: that succeed cause no restart`),
  terminationGracePeriodSeconds: applied(`${scenarios}: the grace period of a probe has priority over that of the pod`),
  timeoutSeconds: applied(`${conformance}: that succeed cause no restart`),
};

const lifecycle: Record<keyof Lifecycle, Fate> = {
  postStart: applied(`${conformance}: run as commands after the start and before the stop`),
  preStop: applied(`${conformance}: run as commands after the start and before the stop`),
  stopSignal: allSettings,
};

const podSecurityContext: Record<keyof PodSecurityContext, Fate> = {
  appArmorProfile: macLabels,
  fsGroup: groups,
  fsGroupChangePolicy: applied(
    'src/volumes/disk/volume-group.test.ts: a volume whose root directory has the group is left as it is with OnRootMismatch',
  ),
  runAsGroup: identity,
  runAsNonRoot: identity,
  runAsUser: identity,
  seLinuxChangePolicy: unused('Volumes are never mounted with the SELinux context of a pod.'),
  seLinuxOptions: macLabels,
  seccompProfile: seccomp,
  supplementalGroups: groups,
  supplementalGroupsPolicy: applied(
    `${onDocker}: a pod also has the groups of its image, unless supplementalGroupsPolicy is`,
  ),
  sysctls: applied(`${onDocker}: safe and allowed sysctls are set, and others make the pod fail`),
  windowsOptions: linuxOnly,
};

const securityContext: Record<keyof SecurityContext, Fate> = {
  allowPrivilegeEscalation: allSettings,
  appArmorProfile: macLabels,
  capabilities: applied(`${config}: capabilities and privileged mode are passed on`),
  privileged: applied(`${config}: capabilities and privileged mode are passed on`),
  procMount: applied(`${config}: an unmasked /proc has no hidden and no read-only paths`),
  readOnlyRootFilesystem: allSettings,
  runAsGroup: identity,
  runAsNonRoot: identity,
  runAsUser: identity,
  seLinuxOptions: macLabels,
  seccompProfile: seccomp,
  windowsOptions: linuxOnly,
};

const volumeMount: Record<keyof VolumeMount, Fate> = {
  bindMountOptions: dropped,
  mountPath: container.volumeMounts,
  mountPropagation: applied('src/volumes/volume-manager.test.ts: the mount propagation %s is %s in Docker'),
  name: container.volumeMounts,
  readOnly: applied(
    'src/volumes/objects/claim-resolver.integration.test.ts: a claim mounts the directory of its volume, read-only',
  ),
  recursiveReadOnly: applied(`${config}: mounts below a read-only mount are read-only only if the pod asks for that`),
  subPath: applied('test/cluster/conformance/volumes.test.ts: mounts a file or a directory of the volume'),
  subPathExpr: applied('test/cluster/conformance/volumes.test.ts: mounts a file or a directory of the volume'),
};

const envVarSource: Record<keyof EnvVarSource, Fate> = {
  configMapKeyRef: variables,
  fieldRef: variables,
  fileKeyRef: applied('src/env/env-file.test.ts: variables come from files in volumes of the pod'),
  resourceFieldRef: variables,
  secretKeyRef: variables,
};

const root = new URL('../../../../', import.meta.url);

function textOf(file: string): string {
  return readFileSync(new URL(file.startsWith('test/') ? file : `apps/kubelet/${file}`, root), 'utf8');
}

test.each<[ObjectSchema, Readonly<Record<string, Fate>>]>([
  [PodSpec, podSpec],
  [Container, container],
  [EphemeralContainer, ephemeralContainer],
  [Probe, probe],
  [Lifecycle, lifecycle],
  [PodSecurityContext, podSecurityContext],
  [SecurityContext, securityContext],
  [VolumeMount, volumeMount],
  [EnvVarSource, envVarSource],
])('each field of $id is applied, refused or without meaning here, and a test shows it', ({ fields }, fates) => {
  expect(Object.keys(fates).sort()).toEqual(Object.keys(fields).sort());
  const tests = Object.values(fates).flatMap((fate) => {
    if ('unused' in fate) return [];
    return 'applied' in fate ? fate.applied : fate.shownBy;
  });
  const missing = [...new Set(tests)].filter((shownBy) => {
    const [file = '', name = ''] = shownBy.split(/: (.*)/s);
    return !textOf(file).includes(name);
  });
  expect(missing).toEqual([]);
});
