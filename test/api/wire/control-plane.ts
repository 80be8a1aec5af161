import { join } from 'node:path';
import { serviceAccounts } from '@wherry/api';
import {
  type ControlPlane as Daemons,
  startControlPlane as startDaemons,
} from '../../harness/control-plane/control-plane.ts';
import { type Result, run } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

/** An apiserver and a controller-manager for stock clients. There are no nodes, and the scheduler does not run. */
export interface ControlPlane extends Daemons {
  /** Path of the administrator's kubeconfig. */
  readonly kubeconfig: string;
  kubectl(program: string, args: string[], input?: string): Promise<Result>;
  stop(): Promise<void>;
}

export async function startControlPlane(
  apiserverFlags: string[] = [],
  controllerManagerFlags: string[] = [],
): Promise<ControlPlane> {
  await using begun = new AsyncDisposableStack();
  const plane = await startDaemons({ apiserverFlags, controllerManagerFlags }, begun);
  await plane.scheduler.kill();
  await eventually('pods are admitted', () =>
    plane.client.resource(serviceAccounts).get('default', { namespace: 'default' }),
  );
  const kubeconfig = await plane.kubeconfigFor('kubernetes-admin', ['system:masters']);
  // Do not use the kubeconfig and the discovery cache of the user who runs the tests.
  const env = { KUBECONFIG: kubeconfig, HOME: plane.dir, KUBECACHEDIR: join(plane.dir, 'cache') };
  const parts = begun.move();
  return {
    ...plane,
    kubeconfig,
    kubectl: (program, args, input = '') => run(program, args, { env, input }),
    stop: () => parts.disposeAsync(),
  };
}
