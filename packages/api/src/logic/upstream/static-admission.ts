/** The end of the names of webhook configurations, policies and bindings that the apiserver reads from files. */
export const staticAdmissionSuffix = '.static.k8s.io';
export const staticAdmissionSuffixMessage: string = `names ending with "${staticAdmissionSuffix}" are reserved for static manifest-based configurations and cannot be managed via the API`;
