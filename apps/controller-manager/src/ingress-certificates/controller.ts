import { type Ingress, ingresses, secrets } from '@wherry/api';
import { expiryWarningTimeMs, type Validity } from '@wherry/api/ingress-certificates';
import { Gauge, type Registry } from '@wherry/daemon/metrics';
import type { CachedSecret } from '../runner/cached-form.ts';
import type { Cache, Controller } from '../runner/controller.ts';

interface UsedCertificate {
  /** The namespace and the name of the Secret. */
  readonly namespace: string;
  readonly name: string;
  readonly notAfterMs: number;
  readonly warningMs: number;
}

/** Users choose the names of Secrets, so the number of series needs a limit. */
const maxCertificates = 1_000;

/**
 * Reports the ends of the certificates that Ingresses use, and reconciles nothing. The garbage collector already
 * watches both kinds. The add-on `ingress` names its ACME certificates in an Ingress of its own, so they are included.
 */
export function ingressCertificateMetricsController(): Controller {
  return {
    name: 'ingress-certificate-metrics-controller',
    component: 'ingress-certificate-metrics-controller',
    workers: 1,
    inputs: [ingresses, secrets].map((resource) => ({ resource, wakes: () => [] })),
    outputs: {},
    view: () => undefined,
    reconcile: () => ({}),
    registerMetrics,
  };
}

/** Returns the certificates that `spec.tls` of Ingresses names, the most urgent first. */
export function usedCertificates(
  all: readonly Ingress[],
  validityOf: (secretKey: string) => Validity | undefined,
): UsedCertificate[] {
  const used = new Map<string, UsedCertificate>();
  for (const { metadata, spec } of all) {
    const { namespace = '' } = metadata;
    for (const { secretName: name = '' } of spec?.tls ?? []) {
      const key = `${namespace}/${name}`;
      const validity = validityOf(key);
      if (validity === undefined) continue;
      used.set(key, { namespace, name, notAfterMs: validity.notAfterMs, warningMs: expiryWarningTimeMs(validity) });
    }
  }
  return [...used.values()].toSorted((a, b) => a.warningMs - b.warningMs).slice(0, maxCertificates);
}

function registerMetrics(registry: Registry, cache: Cache): undefined {
  const validityOf = (key: string) => (cache.get(secrets, key) as CachedSecret | undefined)?.validity;
  const register = (name: string, help: string, field: 'notAfterMs' | 'warningMs'): Gauge =>
    new Gauge({
      name,
      help,
      // Prometheus' operator sets the label `namespace` to that of the target.
      labelNames: ['secret_namespace', 'secret_name'],
      registers: [registry],
      collect() {
        this.reset();
        for (const one of usedCertificates(cache.list(ingresses), validityOf))
          this.set({ secret_namespace: one.namespace, secret_name: one.name }, Math.round(one[field] / 1000));
      },
    });
  register(
    'wherry_ingress_certificate_expiration_timestamp_seconds',
    'Time at which the certificate of an Ingress expires.',
    'notAfterMs',
  );
  register(
    'wherry_ingress_certificate_warning_timestamp_seconds',
    'Time by which the certificate of an Ingress should have been renewed.',
    'warningMs',
  );
}
