import { addOnNames } from '@wherry/api';
import { loadBalancerDeployment } from '@wherry/api/load-balancer-add-on';
import { expect, test } from 'vitest';
import { examine, readSnapshot } from '../../index.ts';

async function reasonsIfScaledBy(manager: string): Promise<string[]> {
  const fieldsV1 = { 'f:spec': { 'f:replicas': {} } };
  const managedFields = [{ manager, operation: 'Apply', apiVersion: 'apps/v1', fieldsType: 'FieldsV1', fieldsV1 }];
  const deployment = {
    metadata: { ...loadBalancerDeployment, managedFields },
    spec: { replicas: 0, template: { spec: { containers: [] } } },
  };
  const get = async (path: string) => ({ metadata: {}, items: path.includes('/deployments') ? [deployment] : [] });
  return examine(await readSnapshot(get, { nowMs: 0 })).notes.map(({ reason }) => reason);
}

test('the load balancer without replicas gets a note only if a user has scaled it', async () => {
  expect(await reasonsIfScaledBy('kubectl')).toContain('ScaledToZero');
  expect(await reasonsIfScaledBy(addOnNames.fieldManager)).not.toContain('ScaledToZero');
});
