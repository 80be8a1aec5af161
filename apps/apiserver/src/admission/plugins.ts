import {
  certificateApproval,
  certificateSigning,
  certificateSubjectRestriction,
  clusterTrustBundleAttest,
  podCertificateSigning,
} from './plugins/certificates.ts';
import { customResourceDefinitionPreparation } from './plugins/custom-resource-definitions.ts';
import { admissionExpressionValidation } from './dynamic/admission-expression-validation.ts';
import { mutatingAdmissionPolicy, validatingAdmissionPolicy } from './dynamic/policies/plugins.ts';
import { mutatingAdmissionWebhook, validatingAdmissionWebhook } from './dynamic/webhooks/plugins.ts';
import { limitRanger } from './plugins/limit-ranger.ts';
import { namespaceLifecycle } from './plugins/namespace-lifecycle.ts';
import { defaultIngressClass, denyServiceExternalIps } from './plugins/networking.ts';
import { nodeDeclaredFeatureValidator } from './plugins/node-declared-features.ts';
import { nodeRestriction } from './plugins/node-restriction.ts';
import type { AdmissionPlugin } from './plugin.ts';
import { podSecurity } from './pod-security/pod-security.ts';
import { podResizeValidator } from './plugins/pod-resize.ts';
import { podTopologyLabels } from './plugins/pod-topology-labels.ts';
import { policyParameterCheck } from './plugins/policy-parameters.ts';
import { priority } from './plugins/priority.ts';
import { privilegeEscalationCheck } from './plugins/privilege-escalation.ts';
import { resourceQuota } from './plugins/resource-quota.ts';
import { runtimeClass } from './plugins/runtime-class.ts';
import { serviceAccount } from './plugins/service-account.ts';
import { sharedVolumeRestriction } from './plugins/shared-volumes.ts';
import { defaultStorageClass, persistentVolumeClaimResize, storageObjectInUseProtection } from './plugins/storage.ts';
import { defaultTolerationSeconds, taintNodesByCondition } from './plugins/taints.ts';

/** All admission plugins in the order of their calls, which is upstream's. */
const admissionPlugins: readonly AdmissionPlugin[] = [
  customResourceDefinitionPreparation,
  namespaceLifecycle,
  limitRanger,
  serviceAccount,
  nodeRestriction,
  taintNodesByCondition,
  podSecurity,
  sharedVolumeRestriction,
  priority,
  defaultTolerationSeconds,
  defaultStorageClass,
  storageObjectInUseProtection,
  persistentVolumeClaimResize,
  runtimeClass,
  certificateApproval,
  certificateSigning,
  podCertificateSigning,
  clusterTrustBundleAttest,
  certificateSubjectRestriction,
  defaultIngressClass,
  denyServiceExternalIps,
  podTopologyLabels,
  nodeDeclaredFeatureValidator,
  podResizeValidator,
  admissionExpressionValidation,
  // Policies and webhooks receive the object with the changes of the plugins above. The quota comes last, so that
  // rejected requests do not use it.
  mutatingAdmissionPolicy,
  mutatingAdmissionWebhook,
  validatingAdmissionPolicy,
  validatingAdmissionWebhook,
  privilegeEscalationCheck,
  policyParameterCheck,
  resourceQuota,
];

export const admissionPluginNames: readonly string[] = admissionPlugins.map(({ name }) => name);

export interface AdmissionPluginFlags {
  /** Plugins to enable in addition to the default ones (--enable-admission-plugins). */
  readonly enableAdmissionPlugins: readonly string[];
  /** Plugins to disable (--disable-admission-plugins). */
  readonly disableAdmissionPlugins: readonly string[];
}

/**
 * Returns the enabled plugins in the order of their calls.
 * @throws {Error} for an unknown plugin, and for one in both lists
 */
export function selectAdmissionPlugins(choice: AdmissionPluginFlags): AdmissionPlugin[] {
  const { enableAdmissionPlugins: on, disableAdmissionPlugins: off } = choice;
  checkNames('enable-admission-plugins', on);
  checkNames('disable-admission-plugins', off);
  const both = on.filter((name) => off.includes(name));
  if (both.length > 0)
    throw new Error(`${both.join(', ')} in enable-admission-plugins and disable-admission-plugins overlapped`);
  return admissionPlugins.filter(
    ({ name, offByDefault }) => on.includes(name) || !(offByDefault || off.includes(name)),
  );
}

function checkNames(flag: string, names: readonly string[]): void {
  const unknown = names.find((name) => !admissionPluginNames.includes(name));
  if (unknown !== undefined) throw new Error(`${flag} plugin "${unknown}" is unknown`);
}
