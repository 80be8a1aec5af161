import { afterAll } from 'vitest';
import { startControlPlane } from '../../../harness/control-plane/control-plane.ts';
import { testSetUps, type Target } from '../test-set-ups.ts';
import { realTarget } from './cluster.ts';

const resources = new AsyncDisposableStack();

async function startUpstream(): Promise<Target> {
  const plane = await startControlPlane({ isUpstream: true }, resources);
  return realTarget(await plane.kubeconfigFor('admin', ['system:masters']));
}

afterAll(() => resources.disposeAsync());
testSetUps(startUpstream, { hasNodes: false });
