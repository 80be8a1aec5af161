import { shellWord } from '@wherry/basics';
import type { DaemonName } from '../../config/extra-args.ts';
import {
  type ControlCheck,
  type CisControl,
  createControls,
  fail,
  neverApplicable,
  notApplicable,
  pass,
  daemonNotRunning,
} from './control.ts';
import type { CisFacts, FileFacts, FileGroups } from './facts.ts';

type Select = (files: FileGroups) => readonly FileFacts[];

const ownerOnly = 0o600;
const publicMode = 0o644;
const storeInApiserver = 'the store is part of the apiserver';
const noCni = 'the kubelet connects pods itself, without files for network plugins';

/** Section 1.1 of the CIS Kubernetes Benchmark: files of a control plane. */
export const controlPlaneFileControls: readonly CisControl[] = createControls([
  ['1.1.1', 'Mode of the files that define the apiserver', definitionMode('apiserver')],
  ['1.1.2', 'Owner of the files that define the apiserver', definitionOwner('apiserver')],
  ['1.1.3', 'Mode of the files that define the controller-manager', definitionMode('controller-manager')],
  ['1.1.4', 'Owner of the files that define the controller-manager', definitionOwner('controller-manager')],
  ['1.1.5', 'Mode of the files that define the scheduler', definitionMode('scheduler')],
  ['1.1.6', 'Owner of the files that define the scheduler', definitionOwner('scheduler')],
  ['1.1.7', 'Mode of the files that define etcd', neverApplicable(storeInApiserver)],
  ['1.1.8', 'Owner of the files that define etcd', neverApplicable(storeInApiserver)],
  ['1.1.9', 'Mode of the files for network plugins', neverApplicable(noCni)],
  ['1.1.10', 'Owner of the files for network plugins', neverApplicable(noCni)],
  ['1.1.11', "Mode of the store's data directory", onControlPlane(modeCheck((files) => files.storeData, 0o700))],
  ['1.1.12', "Owner of the store's data directory", onControlPlane(ownerCheck((files) => files.storeData))],
  ['1.1.13', "Mode of the administrator's kubeconfig", kubeconfigMode('admin', 'super-admin')],
  ['1.1.14', "Owner of the administrator's kubeconfig", kubeconfigOwner('admin', 'super-admin')],
  ['1.1.15', "Mode of the scheduler's kubeconfig", kubeconfigMode('scheduler')],
  ['1.1.16', "Owner of the scheduler's kubeconfig", kubeconfigOwner('scheduler')],
  ['1.1.17', "Mode of the controller-manager's kubeconfig", kubeconfigMode('controller-manager')],
  ['1.1.18', "Owner of the controller-manager's kubeconfig", kubeconfigOwner('controller-manager')],
  ['1.1.19', 'Owner of certificates and keys', ownerCheck((files) => files.pki)],
  [
    '1.1.20',
    'Mode of certificates',
    modeCheck((files) => files.pki.filter(({ path }) => path.endsWith('.crt')), publicMode),
  ],
  ['1.1.21', 'Mode of keys', modeCheck((files) => files.pki.filter(({ path }) => path.endsWith('.key')), ownerOnly)],
]);

/** Section 4.1 of the CIS Kubernetes Benchmark: files of a node. */
export const nodeFileControls: readonly CisControl[] = createControls([
  ['4.1.1', 'Mode of the files that define the kubelet', definitionMode('kubelet')],
  ['4.1.2', 'Owner of the files that define the kubelet', definitionOwner('kubelet')],
  ['4.1.3', "Mode of kube-proxy's kubeconfig", kubeconfigMode('kube-proxy')],
  ['4.1.4', "Owner of kube-proxy's kubeconfig", kubeconfigOwner('kube-proxy')],
  ['4.1.5', "Mode of the kubelet's kubeconfig", kubeconfigMode('kubelet')],
  ['4.1.6', "Owner of the kubelet's kubeconfig", kubeconfigOwner('kubelet')],
  ['4.1.7', 'Mode of the CA bundle for client certificates', modeCheck((files) => files.clientCa, publicMode)],
  ['4.1.8', 'Owner of the CA bundle for client certificates', ownerCheck((files) => files.clientCa)],
  ['4.1.9', "Mode of the kubelet's configuration file", modeCheck((files) => files.kubeletConfig, ownerOnly)],
  ['4.1.10', "Owner of the kubelet's configuration file", ownerCheck((files) => files.kubeletConfig)],
]);

/** A unit may be readable, because systemd shows its content to all users whatever its mode is. */
function definitionMode(name: DaemonName): ControlCheck {
  const isReadableUnit = ({ path, mode }: FileFacts): boolean => path.endsWith('.service') && mode === publicMode;
  return ifRunning(
    name,
    modeCheck((files) => (files.definitions.get(name) ?? []).filter((file) => !isReadableUnit(file)), ownerOnly),
  );
}

function definitionOwner(name: DaemonName): ControlCheck {
  return ifRunning(
    name,
    ownerCheck((files) => files.definitions.get(name) ?? []),
  );
}

function kubeconfigMode(...names: string[]): ControlCheck {
  return modeCheck((files) => names.flatMap((name) => files.kubeconfigs[name] ?? []), ownerOnly);
}

function kubeconfigOwner(...names: string[]): ControlCheck {
  return ownerCheck((files) => names.flatMap((name) => files.kubeconfigs[name] ?? []));
}

function onControlPlane(check: ControlCheck): ControlCheck {
  return ifRunning('apiserver', check);
}

function ifRunning(name: DaemonName, check: ControlCheck): ControlCheck {
  return (facts: CisFacts) =>
    facts.daemons.some((daemon) => daemon.name === name) ? check(facts) : daemonNotRunning(name);
}

/**
 * Checks the permission bits of files.
 * @param most the bits that the files may have
 */
function modeCheck(select: Select, most: number): ControlCheck {
  return ({ files }) => {
    const found = select(files);
    if (found.length === 0) return noFile;
    const wrong = found.filter(({ mode }) => (mode & ~most) !== 0);
    if (wrong.length === 0) return pass(`${describe(found)}: ${octal(most)} or stricter`);
    return fail(
      wrong.map(({ path, mode }) => `${path} has mode ${octal(mode)}`).join(', '),
      `chmod ${octal(most)} ${wrong.map(({ path }) => shellWord(path)).join(' ')}`,
    );
  };
}

/** Daemons run as root, so their files must belong to root. */
function ownerCheck(select: Select): ControlCheck {
  return ({ files }) => {
    const found = select(files);
    if (found.length === 0) return noFile;
    const wrong = found.filter(({ uid, gid }) => uid !== 0 || gid !== 0);
    if (wrong.length === 0) return pass(`${describe(found)}: root:root`);
    return fail(
      wrong.map(({ path, uid, gid }) => `${path} belongs to ${uid}:${gid}`).join(', '),
      `chown root:root ${wrong.map(({ path }) => shellWord(path)).join(' ')}`,
    );
  };
}

const noFile = notApplicable('this host has no such file');

function describe(files: readonly FileFacts[]): string {
  return files.length > 1 ? `${files.length} files` : (files[0]?.path ?? '');
}

function octal(mode: number): string {
  return mode.toString(8);
}
