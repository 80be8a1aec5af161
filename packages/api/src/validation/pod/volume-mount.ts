import { fieldForbidden, fieldInvalid, fieldNotFound, fieldNotSupported, fieldRequired } from '@wherry/apimachinery';
import type { Container, EphemeralContainer, VolumeMount } from '../../types/core/container.ts';
import type { Volume } from '../../types/core/volume.ts';
import { forbiddenIf, invalidIf, type FieldErrors } from '../rules.ts';
import { asNewerRule } from '../stored-errors.ts';
import { validateLocalDescendingPath } from '../storage/volume-paths.ts';
import { findByName } from '../lookups.ts';

type AnyContainer = Container | EphemeralContainer;

export function* validateVolumeMounts(container: AnyContainer, volumes: readonly Volume[], field: string): FieldErrors {
  const devices = container.volumeDevices ?? [];
  const devicePaths = new Set(devices.map(({ devicePath }) => devicePath));
  const paths = new Set<string>();
  for (const [index, mount] of (container.volumeMounts ?? []).entries()) {
    const path = `${field}[${index}]`;
    const { name, mountPath } = mount;
    if (name === '') yield fieldRequired(`${path}.name`);
    if (findByName(volumes, name) === undefined) yield fieldNotFound(`${path}.name`, name);
    if (mountPath === '') yield fieldRequired(`${path}.mountPath`);
    yield* invalidIf(paths.has(mountPath), `${path}.mountPath`, mountPath, 'must be unique');
    paths.add(mountPath);
    yield* invalidIf(
      findByName(devices, name) !== undefined,
      `${path}.name`,
      name,
      'must not already exist in volumeDevices',
    );
    yield* invalidIf(
      devicePaths.has(mountPath),
      `${path}.mountPath`,
      mountPath,
      'must not already exist as a path in volumeDevices',
    );
    yield* validateSubPaths(mount, field, path);
    yield* validateMountPropagation(mount, container, field);
  }
}

function* validateSubPaths(mount: VolumeMount, field: string, itemPath: string): FieldErrors {
  for (const name of ['subPath', 'subPathExpr'] as const) {
    const path = mount[name];
    if (!path) continue;
    yield* validateLocalDescendingPath(path, `${field}.${name}`);
  }
  if (mount.subPath && mount.subPathExpr) {
    yield fieldInvalid(`${itemPath}.subPathExpr`, mount.subPathExpr, 'subPathExpr and subPath are mutually exclusive');
  }
}

const mountPropagationModes = ['Bidirectional', 'HostToContainer', 'None'];
function* validateMountPropagation(mount: VolumeMount, container: AnyContainer, field: string): FieldErrors {
  const { mountPropagation: mode, recursiveReadOnly } = mount;
  if (mode !== undefined) {
    if (!mountPropagationModes.includes(mode))
      yield fieldNotSupported(`${field}.mountPropagation`, mode, mountPropagationModes);
    if (mode === 'Bidirectional' && container.securityContext?.privileged !== true) {
      yield fieldForbidden(
        `${field}.mountPropagation`,
        'Bidirectional mount propagation is available only to privileged containers',
      );
    }
  }
  if (recursiveReadOnly !== undefined && !['Disabled', 'Enabled', 'IfPossible'].includes(recursiveReadOnly)) {
    yield fieldNotSupported(`${field}.recursiveReadOnly`, recursiveReadOnly, ['Disabled', 'Enabled', 'IfPossible']);
  } else if (recursiveReadOnly !== undefined && recursiveReadOnly !== 'Disabled') {
    const forbid = (condition: boolean, when: string) =>
      asNewerRule(forbiddenIf(condition, `${field}.recursiveReadOnly`, `may only be specified when ${when}`));
    yield* forbid(mount.readOnly !== true, 'readOnly is true');
    yield* forbid(mode !== undefined && mode !== 'None', 'mountPropagation is None or not specified');
  }
}

export function* validateVolumeDevices(
  container: AnyContainer,
  volumes: readonly Volume[],
  field: string,
): FieldErrors {
  const names = new Set<string>();
  const paths = new Set<string>();
  for (const [index, { name, devicePath }] of (container.volumeDevices ?? []).entries()) {
    const path = `${field}[${index}]`;
    const volume = findByName(volumes, name);
    if (name === '') yield fieldRequired(`${path}.name`);
    yield* invalidIf(names.has(name), `${path}.name`, name, 'must be unique');
    if (volume === undefined) yield fieldNotFound(`${path}.name`, name);
    else if (volume.persistentVolumeClaim === undefined && volume.ephemeral === undefined) {
      const detail = 'can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode';
      yield fieldInvalid(`${path}.name`, name, detail);
    }
    if (devicePath === '') yield fieldRequired(`${path}.devicePath`);
    yield* invalidIf(paths.has(devicePath), `${path}.devicePath`, devicePath, 'must be unique');
    const backsteps = devicePath.split('/').includes('..');
    yield* invalidIf(backsteps, `${path}.devicePath`, devicePath, "can not contain backsteps ('..')");
    names.add(name);
    paths.add(devicePath);
  }
}
