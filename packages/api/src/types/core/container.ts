import {
  boolean,
  int32,
  list,
  map,
  object,
  optional,
  pointer,
  quantity,
  required,
  string,
  type Static,
} from '@wherry/apimachinery';
import { MountPropagationMode, Protocol, PullPolicy, TerminationMessagePolicy } from '../enums.ts';
import { inlineFields, inlineMessage, inLocalObjectReference } from '../numbering.ts';
import { Lifecycle, Probe } from './probe.ts';
import {
  ConfigMapKeySelector,
  FileKeySelector,
  ObjectFieldSelector,
  ResourceFieldSelector,
  SecretKeySelector,
} from './references.ts';
import { SecurityContext } from './security-context.ts';

export const EnvVarSource = object('io.k8s.api.core.v1.EnvVarSource', {
  configMapKeyRef: optional(3, ConfigMapKeySelector, 'Key of a ConfigMap.'),
  fieldRef: optional(1, ObjectFieldSelector, 'Field of the pod, such as metadata.name or status.podIP.'),
  fileKeyRef: optional(5, FileKeySelector, 'Variable in a file that is in a volume.'),
  resourceFieldRef: optional(2, ResourceFieldSelector, 'Resource request or limit of a container, such as limits.cpu.'),
  secretKeyRef: optional(4, SecretKeySelector, 'Key of a Secret.'),
});
export type EnvVarSource = Static<typeof EnvVarSource>;

export const EnvVar = object('io.k8s.api.core.v1.EnvVar', {
  name: required(1, string, 'Name of the environment variable.'),
  value: optional(
    2,
    string,
    'Value of the environment variable. $(NAME) is replaced by the value of a variable that was defined before.',
  ),
  valueFrom: optional(3, EnvVarSource, 'Source of the value. Cannot be used together with value.'),
});
export type EnvVar = Static<typeof EnvVar>;

export const ConfigMapEnvSource = object('io.k8s.api.core.v1.ConfigMapEnvSource', {
  name: optional(inLocalObjectReference(1), string, 'Name of the ConfigMap.'),
  optional: pointer(2, boolean, 'Whether the ConfigMap may be missing.'),
});
export type ConfigMapEnvSource = Static<typeof ConfigMapEnvSource>;

export const SecretEnvSource = object('io.k8s.api.core.v1.SecretEnvSource', {
  name: optional(inLocalObjectReference(1), string, 'Name of the Secret.'),
  optional: pointer(2, boolean, 'Whether the Secret may be missing.'),
});
export type SecretEnvSource = Static<typeof SecretEnvSource>;

export const EnvFromSource = object('io.k8s.api.core.v1.EnvFromSource', {
  configMapRef: optional(2, ConfigMapEnvSource, 'ConfigMap whose keys become environment variables.'),
  prefix: optional(1, string, 'Prefix for the names of the environment variables.'),
  secretRef: optional(3, SecretEnvSource, 'Secret whose keys become environment variables.'),
});
export type EnvFromSource = Static<typeof EnvFromSource>;

export const ContainerPort = object('io.k8s.api.core.v1.ContainerPort', {
  containerPort: required(3, int32, 'Port number in the pod.'),
  hostIP: optional(5, string, 'IP address of the node to bind the host port to.'),
  hostPort: optional(2, int32, 'Port number on the node. Most containers do not need one.'),
  name: optional(1, string, 'Name of the port, which Services can refer to.'),
  protocol: optional(4, Protocol, 'Protocol of the port: TCP (the default), UDP or SCTP.'),
});
export type ContainerPort = Static<typeof ContainerPort>;

export const ContainerResizePolicy = object('io.k8s.api.core.v1.ContainerResizePolicy', {
  resourceName: required(1, string, 'Name of the resource: cpu or memory.'),
  restartPolicy: required(2, string, 'Whether a resize restarts the container: NotRequired or RestartContainer.'),
});
export type ContainerResizePolicy = Static<typeof ContainerResizePolicy>;

export const ResourceClaim = object('io.k8s.api.core.v1.ResourceClaim', {
  name: required(1, string, 'Name of an entry in spec.resourceClaims of the pod.'),
  request: optional(
    2,
    string,
    'Name of a request in the claim. By default, the container gets the devices of all requests.',
  ),
});
export type ResourceClaim = Static<typeof ResourceClaim>;

export const ResourceRequirements = object('io.k8s.api.core.v1.ResourceRequirements', {
  claims: optional(
    3,
    list(ResourceClaim, { listType: 'map', mapKeys: ['name'] }),
    'Device claims of the pod (spec.resourceClaims) that the container uses.',
  ),
  limits: optional(1, map(quantity), 'Maximum amount of resources that may be used.'),
  requests: optional(2, map(quantity), 'Minimum amount of resources that is reserved. Defaults to the limits.'),
});
export type ResourceRequirements = Static<typeof ResourceRequirements>;

export const ContainerRestartRuleOnExitCodes = object('io.k8s.api.core.v1.ContainerRestartRuleOnExitCodes', {
  operator: required(1, string, 'In or NotIn.'),
  values: optional(2, list(int32, { listType: 'set' }), 'Exit codes to compare with.'),
});
export type ContainerRestartRuleOnExitCodes = Static<typeof ContainerRestartRuleOnExitCodes>;

export const ContainerRestartRule = object('io.k8s.api.core.v1.ContainerRestartRule', {
  action: required(1, string, 'Action if the rule matches: Restart or RestartAllContainers.'),
  exitCodes: optional(2, ContainerRestartRuleOnExitCodes, 'Exit codes that the rule matches.'),
});
export type ContainerRestartRule = Static<typeof ContainerRestartRule>;

export const VolumeDevice = object('io.k8s.api.core.v1.VolumeDevice', {
  devicePath: required(2, string, 'Path of the device in the container.'),
  name: required(1, string, 'Name of a PersistentVolumeClaim volume of the pod.'),
});
export type VolumeDevice = Static<typeof VolumeDevice>;

export const VolumeMount = object('io.k8s.api.core.v1.VolumeMount', {
  bindMountOptions: optional(8, list(string, { listType: 'set' }), 'Options of the mount: nodev, noexec or nosuid.'),
  mountPath: required(3, string, 'Path in the container at which to mount the volume.'),
  mountPropagation: pointer(
    5,
    MountPropagationMode,
    'Whether mounts are propagated between node and container: None (the default), HostToContainer or Bidirectional.',
  ),
  name: required(1, string, 'Name of the volume to mount.'),
  readOnly: optional(2, boolean, 'Whether to mount the volume read-only. Defaults to false.'),
  recursiveReadOnly: pointer(
    7,
    string,
    'Whether mounts below a read-only mount are read-only as well: Disabled (the default), IfPossible or Enabled.',
  ),
  subPath: optional(4, string, 'Path in the volume to mount. Defaults to the root of the volume.'),
  subPathExpr: optional(
    6,
    string,
    'Path in the volume to mount, in which $(NAME) is replaced by the value of an environment variable. Cannot be used together with subPath.',
  ),
});
export type VolumeMount = Static<typeof VolumeMount>;

/** The fields that containers and ephemeral containers have in common. */
const containerFields = {
  args: optional(
    4,
    list(string, { listType: 'atomic' }),
    'Arguments for the command. Defaults to those of the image. $(NAME) is replaced by the value of an environment variable.',
  ),
  command: optional(
    3,
    list(string, { listType: 'atomic' }),
    'Command to run, which replaces the entrypoint of the image. It is not run in a shell. $(NAME) is replaced by the value of an environment variable.',
  ),
  env: optional(
    7,
    list(EnvVar, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
    'Environment variables of the container.',
  ),
  envFrom: optional(
    19,
    list(EnvFromSource, { listType: 'atomic' }),
    'ConfigMaps and Secrets whose keys become environment variables. Variables in env take precedence.',
  ),
  image: optional(2, string, 'Name of the container image.'),
  imagePullPolicy: optional(
    14,
    PullPolicy,
    'When to pull the image: Always, IfNotPresent or Never. Defaults to Always for the tag latest, and to IfNotPresent for other tags.',
  ),
  lifecycle: optional(12, Lifecycle, 'Actions to run after the container starts and before it is stopped.'),
  livenessProbe: optional(
    10,
    Probe,
    'Probe for whether the container still works. The container is restarted if it fails.',
  ),
  name: required(1, string, 'Name of the container, which must be unique in the pod. It cannot be changed.'),
  ports: optional(
    6,
    list(ContainerPort, {
      listType: 'map',
      mapKeys: ['containerPort', 'protocol'],
      mapKeyDefaults: { protocol: 'TCP' },
      patchStrategy: 'merge',
      patchMergeKey: 'containerPort',
    }),
    'Ports that the container listens on. Ports that are not listed can be reached as well.',
  ),
  readinessProbe: optional(
    11,
    Probe,
    'Probe for whether the container can serve requests. While it fails, Services send no traffic to the pod.',
  ),
  resizePolicy: optional(
    23,
    list(ContainerResizePolicy, { listType: 'atomic' }),
    'Whether the container must be restarted when its resources are changed.',
  ),
  resources: optional(8, ResourceRequirements, 'Resource requests and limits of the container.'),
  restartPolicy: pointer(
    24,
    string,
    'Restart policy of this container, which overrides that of the pod. Always makes an init container a sidecar.',
  ),
  restartPolicyRules: optional(
    25,
    list(ContainerRestartRule, { listType: 'atomic' }),
    'Rules for restarting the container, depending on its exit code.',
  ),
  securityContext: optional(
    15,
    SecurityContext,
    'Security settings of the container, such as user and capabilities. They override those of the pod.',
  ),
  startupProbe: optional(
    22,
    Probe,
    'Probe for whether the container has started. The other probes begin after it has succeeded.',
  ),
  stdin: optional(16, boolean, 'Whether to keep standard input open, so that clients can attach to it.'),
  stdinOnce: optional(17, boolean, 'Whether to close standard input after the first client has detached.'),
  terminationMessagePath: optional(
    13,
    string,
    'File in the container whose content becomes the termination message. Defaults to /dev/termination-log.',
  ),
  terminationMessagePolicy: optional(
    20,
    TerminationMessagePolicy,
    'Source of the termination message: File (the default), or FallbackToLogsOnError to use the end of the log if the file is empty and the container failed.',
  ),
  tty: optional(18, boolean, 'Whether to allocate a terminal (TTY) for the container. Requires stdin.'),
  volumeDevices: optional(
    21,
    list(VolumeDevice, {
      listType: 'map',
      mapKeys: ['devicePath'],
      patchStrategy: 'merge',
      patchMergeKey: 'devicePath',
    }),
    'Block devices for the container to use.',
  ),
  volumeMounts: optional(
    9,
    list(VolumeMount, {
      listType: 'map',
      mapKeys: ['mountPath'],
      patchStrategy: 'merge',
      patchMergeKey: 'mountPath',
    }),
    'Volumes to mount into the container.',
  ),
  workingDir: optional(5, string, 'Working directory of the container. Defaults to that of the image.'),
};

export const Container = object('io.k8s.api.core.v1.Container', containerFields, { doc: 'A container of a pod.' });
export type Container = Static<typeof Container>;

export const EphemeralContainer = object('io.k8s.api.core.v1.EphemeralContainer', {
  ...inlineFields(inlineMessage(1, 'EphemeralContainerCommon'), containerFields),
  targetContainerName: optional(2, string, 'Name of the container whose processes the ephemeral container can see.'),
});
export type EphemeralContainer = Static<typeof EphemeralContainer>;
