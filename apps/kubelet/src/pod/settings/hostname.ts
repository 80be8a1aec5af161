import type { Pod } from '@wherry/api';

export interface PodNames {
  readonly hostname: string;
  /** `SUBDOMAIN.NAMESPACE.svc.CLUSTER_DOMAIN`, or '' if the pod has no subdomain. */
  readonly domain: string;
  /** Hostname in the kernel, which the command `hostname` prints in the containers. */
  readonly kernelHostname: string;
}

/** Maximum length of a hostname in the kernel, without the terminating zero byte. */
const maxKernelHostname = 64;
const maxHostname = 63;

/**
 * Computes the names of a pod from its fields hostname, subdomain, setHostnameAsFQDN and hostnameOverride.
 * @throws {Error} with upstream's message if the name is too long
 */
export function podNames(pod: Pod, clusterDomain: string): PodNames {
  const { hostname: requested, subdomain, hostnameOverride, setHostnameAsFQDN } = pod.spec;
  if (hostnameOverride) {
    const hostname = truncate(hostnameOverride);
    return { hostname, domain: '', kernelHostname: hostname };
  }
  const hostname = truncate(requested || pod.metadata.name);
  const domain = subdomain ? `${subdomain}.${pod.metadata.namespace}.svc.${clusterDomain}` : '';
  if (setHostnameAsFQDN !== true || domain === '') return { hostname, domain, kernelHostname: hostname };
  const full = `${hostname}.${domain}`;
  if (full.length > maxKernelHostname) {
    throw new Error(
      `failed to construct FQDN from pod hostname and cluster domain, FQDN ${full} is too long (${maxKernelHostname} characters is the max, ${full.length} characters requested)`,
    );
  }
  return { hostname, domain, kernelHostname: full };
}

function truncate(name: string): string {
  return name.length <= maxHostname ? name : name.slice(0, maxHostname).replace(/[-.]+$/, '');
}
