import {
  fieldDuplicate,
  fieldForbidden,
  fieldInvalid,
  fieldNotFound,
  fieldRequired,
  fieldTooMany,
  isPortName,
  isPortNumber,
} from '@wherry/apimachinery';
import type { Container, ContainerPort, EphemeralContainer } from '../../types/core/container.ts';
import type { PodSpec } from '../../types/core/pod.ts';
import {
  invalidWithMessages,
  transportProtocols,
  validateDns1123Label,
  validateRequiredEnum,
  type FieldErrors,
} from '../rules.ts';
import { validateEnv, validateEnvFrom } from './container-env.ts';
import { validateResourceRequirements } from '../resource-requirements.ts';
import { validateLifecycle, validateLivenessOrStartupProbe, validateReadinessProbe } from './probe.ts';
import { validateProcMount, validateSecurityContext } from './security-context.ts';
import { validateVolumeDevices, validateVolumeMounts } from './volume-mount.ts';

export function* validateAllContainers(spec: PodSpec, field: string): FieldErrors {
  yield* validateContainers(spec, `${field}.containers`);
  yield* validateInitContainers(spec, `${field}.initContainers`);
  yield* validateEphemeralContainers(spec, `${field}.ephemeralContainers`);
}

function* validateContainers(spec: PodSpec, field: string): FieldErrors {
  if (spec.containers.length === 0) {
    yield fieldRequired(field);
    return;
  }
  const names = new Set<string>();
  for (const [index, container] of spec.containers.entries()) {
    const path = `${field}[${index}]`;
    yield* validateContainerCommon(container, spec, path);
    if (names.has(container.name)) yield fieldDuplicate(`${path}.name`, container.name);
    names.add(container.name);
    yield* validateHooksAndProbes(container, spec, path);
    if (container.restartPolicy !== undefined) yield* validateContainerRestartPolicy(container.restartPolicy, path);
    yield* validateRestartPolicyRules(container, path);
  }
  yield* validateHostPortConflicts(spec.containers, field);
}

const maxRestartRules = 20;
const maxRestartRuleExitCodes = 255;

function* validateRestartPolicyRules(
  { restartPolicy, restartPolicyRules: rules = [] }: Container,
  path: string,
): FieldErrors {
  if (rules.length > 0 && restartPolicy === undefined) {
    yield fieldRequired(`${path}.restartPolicy`, 'must specify restartPolicy when restart rules are used');
  }
  if (rules.length > maxRestartRules) {
    yield fieldTooMany(`${path}.restartPolicyRules`, rules.length, maxRestartRules);
  }
  for (const [index, { action, exitCodes }] of rules.entries()) {
    const rule = `${path}.restartPolicyRules[${index}]`;
    yield* validateRequiredEnum(action, ['Restart', 'RestartAllContainers'], `${rule}.action`);
    if (exitCodes === undefined) {
      yield fieldRequired(`${rule}.exitCodes`, 'must be specified');
      continue;
    }
    yield* validateRequiredEnum(exitCodes.operator, ['In', 'NotIn'], `${rule}.exitCodes.operator`);
    const count = exitCodes.values?.length ?? 0;
    if (count > maxRestartRuleExitCodes) yield fieldTooMany(`${rule}.exitCodes.values`, count, maxRestartRuleExitCodes);
  }
}

function* validateContainerRestartPolicy(policy: string, path: string): FieldErrors {
  yield* validateRequiredEnum(policy, ['Always', 'Never', 'OnFailure'], `${path}.restartPolicy`);
}

function* validateInitContainers(spec: PodSpec, field: string): FieldErrors {
  const names = new Set(spec.containers.map((container) => container.name));
  for (const [index, container] of (spec.initContainers ?? []).entries()) {
    const path = `${field}[${index}]`;
    yield* validateContainerCommon(container, spec, path);
    if (container.restartPolicy !== undefined) yield* validateContainerRestartPolicy(container.restartPolicy, path);
    yield* validateRestartPolicyRules(container, path);
    if (names.has(container.name)) yield fieldDuplicate(`${path}.name`, container.name);
    else if (container.name !== '') names.add(container.name);
    yield* validateHostPortConflicts([container], field);
    if (container.restartPolicy === 'Always') yield* validateHooksAndProbes(container, spec, path);
    else yield* forbidHooksAndProbes(container, path);
    if (container.restartPolicy !== 'Always') yield* forbidRestartForResize(container, path);
  }
}

function* forbidRestartForResize({ resizePolicy = [] }: Container, path: string): FieldErrors {
  for (const [index, { restartPolicy }] of resizePolicy.entries()) {
    if (restartPolicy !== 'RestartContainer') continue;
    const detail = "must not be set to 'RestartContainer' for non-sidecar initContainers";
    yield fieldInvalid(`${path}.resizePolicy[${index}].restartPolicy`, restartPolicy, detail);
  }
}

function* forbidHooksAndProbes(container: Container, path: string): FieldErrors {
  for (const name of ['lifecycle', 'livenessProbe', 'readinessProbe', 'startupProbe'] as const) {
    if (container[name] === undefined) continue;
    yield fieldForbidden(`${path}.${name}`, 'may not be set for init containers without restartPolicy=Always');
  }
}

const forbiddenEphemeralContainerFields = [
  'ports',
  'lifecycle',
  'livenessProbe',
  'readinessProbe',
  'startupProbe',
  'resizePolicy',
  'restartPolicy',
  'restartPolicyRules',
] as const;

function* validateEphemeralContainers(spec: PodSpec, field: string): FieldErrors {
  const others = new Set([...spec.containers, ...(spec.initContainers ?? [])].map((container) => container.name));
  const names = new Set(others);
  const text = 'cannot be set for an Ephemeral Container';
  for (const [index, container] of (spec.ephemeralContainers ?? []).entries()) {
    const path = `${field}[${index}]`;
    yield* validateContainerCommon(container, spec, path);
    if (names.has(container.name)) yield fieldDuplicate(`${path}.name`, container.name);
    names.add(container.name);
    const target = container.targetContainerName;
    if (target && !others.has(target)) yield fieldNotFound(`${path}.targetContainerName`, target);
    for (const name of forbiddenEphemeralContainerFields)
      if (container[name] !== undefined) yield fieldForbidden(`${path}.${name}`, text);
    if (Object.keys(container.resources ?? {}).length > 0) yield fieldForbidden(`${path}.resources`, text);
    for (const [i, mount] of (container.volumeMounts ?? []).entries()) {
      if (mount.subPath) yield fieldForbidden(`${path}.volumeMounts[${i}].subPath`, text);
      if (mount.subPathExpr) yield fieldForbidden(`${path}.volumeMounts[${i}].subPathExpr`, text);
    }
  }
}

function* validateContainerCommon(container: Container | EphemeralContainer, spec: PodSpec, path: string): FieldErrors {
  if (container.name === '') yield fieldRequired(`${path}.name`);
  else yield* validateDns1123Label(container.name, `${path}.name`);
  if (!container.image) yield fieldRequired(`${path}.image`);
  yield* validateRequiredEnum(
    container.terminationMessagePolicy,
    ['File', 'FallbackToLogsOnError'],
    `${path}.terminationMessagePolicy`,
  );
  yield* validateContainerPorts(container.ports ?? [], `${path}.ports`);
  yield* validateEnv(container.env ?? [], `${path}.env`);
  yield* validateEnvFrom(container.envFrom ?? [], `${path}.envFrom`);
  yield* validateVolumeMounts(container, spec.volumes ?? [], `${path}.volumeMounts`);
  yield* validateVolumeDevices(container, spec.volumes ?? [], `${path}.volumeDevices`);
  yield* validateRequiredEnum(
    container.imagePullPolicy,
    ['Always', 'IfNotPresent', 'Never'],
    `${path}.imagePullPolicy`,
  );
  yield* validateResourceRequirements(container.resources, `${path}.resources`);
  yield* validateResizePolicy(container, spec.restartPolicy, `${path}.resizePolicy`);
  yield* validateSecurityContext(container.securityContext, `${path}.securityContext`);
  yield* validateProcMount(container.securityContext, spec, `${path}.securityContext`);
}

function* validateHooksAndProbes(container: Container, spec: PodSpec, path: string): FieldErrors {
  yield* validateLifecycle(container.lifecycle, spec.terminationGracePeriodSeconds, `${path}.lifecycle`);
  yield* validateLivenessOrStartupProbe(container.livenessProbe, `${path}.livenessProbe`);
  yield* validateReadinessProbe(container.readinessProbe, `${path}.readinessProbe`);
  yield* validateLivenessOrStartupProbe(container.startupProbe, `${path}.startupProbe`);
}

function* validateContainerPorts(list: readonly ContainerPort[], field: string): FieldErrors {
  const names = new Set<string>();
  for (const [index, port] of list.entries()) {
    const path = `${field}[${index}]`;
    if (port.name) {
      const messages = isPortName(port.name);
      yield* invalidWithMessages(messages, port.name, `${path}.name`);
      if (messages.length === 0 && names.has(port.name)) yield fieldDuplicate(`${path}.name`, port.name);
      names.add(port.name);
    }
    if (port.containerPort === 0) yield fieldRequired(`${path}.containerPort`);
    else yield* invalidWithMessages(isPortNumber(port.containerPort), port.containerPort, `${path}.containerPort`);
    if (port.hostPort) yield* invalidWithMessages(isPortNumber(port.hostPort), port.hostPort, `${path}.hostPort`);
    yield* validateRequiredEnum(port.protocol, transportProtocols, `${path}.protocol`);
  }
}

function* validateHostPortConflicts(containers: readonly Container[], field: string): FieldErrors {
  const taken = new Set<string>();
  for (const [index, container] of containers.entries()) {
    for (const [i, port] of (container.ports ?? []).entries()) {
      if (!port.hostPort) continue;
      const key = `${port.protocol}/${port.hostIP ?? ''}/${port.hostPort}`;
      if (taken.has(key)) yield fieldDuplicate(`${field}[${index}].ports[${i}].hostPort`, key);
      taken.add(key);
    }
  }
}

function* validateResizePolicy(
  container: Container | EphemeralContainer,
  podRestartPolicy: string | undefined,
  field: string,
): FieldErrors {
  const names = new Set<string>();
  for (const [index, policy] of (container.resizePolicy ?? []).entries()) {
    if (names.has(policy.resourceName)) yield fieldDuplicate(`${field}[${index}]`, policy.resourceName);
    names.add(policy.resourceName);
    yield* validateRequiredEnum(policy.resourceName, ['cpu', 'memory'], field);
    yield* validateRequiredEnum(policy.restartPolicy, ['NotRequired', 'RestartContainer'], field);
    if (podRestartPolicy === 'Never' && policy.restartPolicy !== 'NotRequired') {
      yield fieldInvalid(field, policy.restartPolicy, "must be 'NotRequired' when `restartPolicy` is 'Never'");
    }
  }
}

/**
 * Validates that image names have no spaces around them. Like upstream, this only applies to pods, not to pod
 * templates.
 */
export function* validateImageWhitespace(containers: readonly Container[] | undefined, field: string): FieldErrors {
  for (const [index, { image = '' }] of (containers ?? []).entries()) {
    if (image.trim() === image) continue;
    yield fieldInvalid(`${field}[${index}].image`, image, 'must not have leading or trailing whitespace');
  }
}
