import type { DaemonName } from '../../config/extra-args.ts';
import {
  alwaysPass,
  type ControlCheck,
  type CisControl,
  createControls,
  neverApplicable,
  flagCheck,
  flagIsSet,
} from './control.ts';

const loopback = ['127.0.0.1', '::1', 'localhost'];
const sharedIdentity =
  'the controllers share one identity, whose role has only the permissions that they need together';

/** Sections 1.3 and 1.4 of the CIS Kubernetes Benchmark: the controller-manager and the scheduler. */
export const controllerControls: readonly CisControl[] = createControls([
  ['1.3.1', 'Ended pods are deleted', terminatedPods()],
  ['1.3.2', 'No profiling', alwaysPass('the controller-manager has no endpoints for profiling')],
  ['1.3.3', 'An identity for each controller', neverApplicable(sharedIdentity)],
  ['1.3.4', 'Key for service account tokens', flagIsSet('controller-manager', 'service-account-private-key-file')],
  ['1.3.5', 'Pods can verify the apiserver', flagIsSet('controller-manager', 'root-ca-file')],
  ['1.3.6', 'Serving certificates of kubelets are renewed', alwaysPass('the controller-manager signs them')],
  ['1.3.7', 'The port is only open on the host', localOnly('controller-manager')],
  ['1.4.1', 'No profiling', alwaysPass('the scheduler has no endpoints for profiling')],
  ['1.4.2', 'The port is only open on the host', localOnly('scheduler')],
]);

function terminatedPods(): ControlCheck {
  return flagCheck({
    daemon: 'controller-manager',
    flag: 'terminated-pod-gc-threshold',
    byDefault: '12500',
    accepts: (value) => Number(value) > 0,
    wanted: '',
  });
}

function localOnly(daemon: DaemonName): ControlCheck {
  const accepts = (value: string): boolean => loopback.includes(value);
  return flagCheck({ daemon, flag: 'bind-address', byDefault: '0.0.0.0', accepts, wanted: '127.0.0.1' });
}
