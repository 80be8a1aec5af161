import { expect, test } from 'vitest';
import type { Pod } from '../../types/core/pod.ts';
import { validatePodTemplateSpec } from './pod-spec.ts';
import { validatePodCreate } from './pod.ts';

test('an AppArmor annotation may differ from the profile of the whole pod in a pod, but not in a template', () => {
  const annotations = { 'container.apparmor.security.beta.kubernetes.io/c': 'unconfined' };
  const securityContext = { appArmorProfile: { type: 'RuntimeDefault' } };
  const pod: Pod = { metadata: { name: 'p', annotations }, spec: { securityContext, containers: [{ name: 'c' }] } };
  const message = 'apparmor type in annotation and field must match';
  expect(JSON.stringify([...validatePodTemplateSpec(pod, 'template')])).toContain(message);
  expect(JSON.stringify([...validatePodCreate(pod)])).not.toContain(message);
});
