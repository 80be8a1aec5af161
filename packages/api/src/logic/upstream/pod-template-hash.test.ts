import { expect, test } from 'vitest';
import type { PodTemplateSpec } from '../../types/core/pod.ts';
import { samePodTemplate } from './pod-template-hash.ts';

function withSelector(labelSelector: object | undefined): PodTemplateSpec {
  const sources = [{ clusterTrustBundle: { signerName: 'example.com/pods', path: 'ca', labelSelector } }];
  return { spec: { containers: [], volumes: [{ name: 'v', projected: { sources } }] } };
}

test('an empty selector of trust bundles differs from a missing one', () => {
  expect(samePodTemplate(withSelector({}), withSelector(undefined))).toBe(false);
  expect(samePodTemplate(withSelector({}), withSelector({ matchLabels: {} }))).toBe(true);
});
