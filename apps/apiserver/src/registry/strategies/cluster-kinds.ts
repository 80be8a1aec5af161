import type { APIService, CSIDriver, DynamicResourceClaim, ResourceClaimTemplate } from '@wherry/api';
import { deepEqual, fieldForbidden } from '@wherry/apimachinery';
import { formatMetaTime } from '../object-meta.ts';
import { withInitialStatus, type Strategy } from '../strategy.ts';
import { admissionStrategy } from './admission.ts';
import { certificateSigningRequestStrategy } from './certificate-signing-request.ts';
import { clusterTrustBundleStrategy } from './cluster-trust-bundle.ts';
import { podCertificateRequestStrategy } from './pod-certificate-request.ts';
import { deviceTaintRuleStrategy } from './device-taint-rule.ts';

const plain: Strategy = { allowsUnconditionalUpdate: true };
const created: Strategy = { ...plain, createsOnUpdate: true };
const counted: Strategy = { ...plain, countsGeneration: true };
/** The subresource `status` of these kinds changes nothing else. */
const statusAlone: Strategy = { hasStatus: true, keepsMetadataInStatusUpdates: true };
const webhooks: Strategy = { ...admissionStrategy, generationFields: ['webhooks'] };

/** A CSIDriver has no metadata.generation until its spec changes, as in upstream. */
const csiDriver: Strategy = {
  prepareForUpdate(object, old) {
    if (deepEqual((object as CSIDriver).spec, (old as CSIDriver).spec)) return;
    object.metadata.generation = (old.metadata.generation ?? 0) + 1;
  },
};

const adminAccessLabel = 'resource.kubernetes.io/admin-access';

/** Admin access reaches devices that other pods use, so it is only allowed in namespaces with a label. */
const deviceClaims: Strategy = {
  ...plain,
  returnsDeleted: true,
  async checkNew(object, findNamespace) {
    const { spec } = object as DynamicResourceClaim | ResourceClaimTemplate;
    const requests = ('spec' in spec ? spec.spec : spec).devices?.requests ?? [];
    const index = requests.findIndex(({ exactly }) => exactly?.adminAccess === true);
    if (index < 0 || (await findNamespace())?.metadata.labels?.[adminAccessLabel] === 'true') return [];
    const detail = `admin access to devices requires the \`${adminAccessLabel}: true\` label on the containing namespace`;
    return [fieldForbidden(`spec.devices.requests[${index}].adminAccess`, detail)];
  },
};

/** APIServices without a service are served by this apiserver, so they are always available. */
const apiService: Strategy = {
  ...statusAlone,
  prepareForCreate(object, now) {
    const service = object as APIService;
    service.status = service.spec.service === undefined ? localStatus(now) : {};
  },
  prepareForUpdate(object, old, now) {
    const service = object as APIService;
    if (service.spec.service === undefined && (old as APIService).spec.service !== undefined)
      service.status = localStatus(now);
  },
};

function localStatus(now: Date): APIService['status'] {
  const message = 'Local APIServices are always available';
  const available = {
    type: 'Available',
    status: 'True',
    lastTransitionTime: formatMetaTime(now),
    reason: 'Local',
    message,
  };
  return { conditions: [available] };
}

/** The strategies of kinds that configure the cluster, not workloads. */
export const clusterStrategies: readonly (readonly [string, Strategy])[] = [
  ['networking.k8s.io/ingresses', { ...counted, hasStatus: true, ...withInitialStatus({ loadBalancer: {} }) }],
  ['networking.k8s.io/ingressclasses', counted],
  ['networking.k8s.io/networkpolicies', counted],
  ['networking.k8s.io/ipaddresses', plain],
  ['networking.k8s.io/servicecidrs', { ...plain, ...statusAlone }],
  ['rbac.authorization.k8s.io/roles', created],
  ['rbac.authorization.k8s.io/clusterroles', created],
  ['rbac.authorization.k8s.io/rolebindings', created],
  ['rbac.authorization.k8s.io/clusterrolebindings', created],
  ['certificates.k8s.io/certificatesigningrequests', certificateSigningRequestStrategy],
  ['certificates.k8s.io/clustertrustbundles', clusterTrustBundleStrategy],
  ['certificates.k8s.io/podcertificaterequests', podCertificateRequestStrategy],
  ['scheduling.k8s.io/priorityclasses', { ...counted, generationFields: [] }],
  ['storage.k8s.io/storageclasses', { ...plain, returnsDeleted: true }],
  [
    'storage.k8s.io/volumeattachments',
    { ...statusAlone, returnsDeleted: true, ...withInitialStatus({ attached: false }) },
  ],
  ['storage.k8s.io/csidrivers', { ...csiDriver, returnsDeleted: true }],
  ['storage.k8s.io/csinodes', { returnsDeleted: true }],
  ['storage.k8s.io/volumeattributesclasses', { ...plain, returnsDeleted: true }],
  ['resource.k8s.io/deviceclasses', { ...plain, countsGeneration: true, returnsDeleted: true }],
  ['resource.k8s.io/devicetaintrules', deviceTaintRuleStrategy],
  ['resource.k8s.io/resourceclaims', { ...deviceClaims, ...statusAlone }],
  ['resource.k8s.io/resourceclaimtemplates', deviceClaims],
  ['resource.k8s.io/resourceslices', { ...plain, countsGeneration: true, returnsDeleted: true }],
  ['admissionregistration.k8s.io/validatingwebhookconfigurations', webhooks],
  ['admissionregistration.k8s.io/mutatingwebhookconfigurations', webhooks],
  [
    'admissionregistration.k8s.io/validatingadmissionpolicies',
    { ...admissionStrategy, ...statusAlone, ...withInitialStatus({}) },
  ],
  ['admissionregistration.k8s.io/validatingadmissionpolicybindings', admissionStrategy],
  ['admissionregistration.k8s.io/mutatingadmissionpolicies', admissionStrategy],
  ['admissionregistration.k8s.io/mutatingadmissionpolicybindings', admissionStrategy],
  ['flowcontrol.apiserver.k8s.io/flowschemas', { countsGeneration: true, ...statusAlone }],
  ['flowcontrol.apiserver.k8s.io/prioritylevelconfigurations', { countsGeneration: true, ...statusAlone }],
  ['apiregistration.k8s.io/apiservices', apiService],
  ['storagemigration.k8s.io/storageversionmigrations', { ...statusAlone, ...withInitialStatus({}) }],
];
