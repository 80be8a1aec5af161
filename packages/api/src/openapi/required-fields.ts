import type { ObjectSchema } from '@wherry/apimachinery';

// Upstream changed these fields in the OpenAPI documents of 1.37, but still accepts the same objects. The schemas keep
// their presence, because it also determines decoding and the static types of the npm package.
const nowRequired = new Set([
  'ControllerRevision.data',
  'DaemonSet.spec',
  'Deployment.spec',
  'FlowSchema.spec',
  'FlowSchemaCondition.type',
  'LimitedPriorityLevelConfiguration.limitResponse',
  'PriorityLevelConfiguration.spec',
  'PriorityLevelConfigurationCondition.type',
  'ReplicaSet.spec',
  'StatefulSet.spec',
]);
const nowOptional = new Set([
  'ControllerRevision.revision',
  'DaemonSetCondition.status',
  'DaemonSetCondition.type',
  'DeploymentCondition.status',
  'DeploymentCondition.type',
  'DeviceClass.spec',
  'NodeAllocatableResourceClaimStatus.resources',
  'ReplicaSetCondition.status',
  'ReplicaSetCondition.type',
  'ResourceClaim.spec',
  'ResourceClaimTemplate.spec',
  'ResourceClaimTemplateSpec.spec',
  'StatefulSetCondition.status',
  'StatefulSetCondition.type',
]);

/** Returns the names of the fields that the published definition requires. */
export function requiredFieldsOf({ id, fields }: ObjectSchema): string[] {
  const type = id.slice(id.lastIndexOf('.') + 1);
  return Object.keys(fields).filter((name) => {
    const key = `${type}.${name}`;
    return fields[name]?.presence === 'required' ? !nowOptional.has(key) : nowRequired.has(key);
  });
}
