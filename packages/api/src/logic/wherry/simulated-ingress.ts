/** The facts about the ingress controller of `wherry play` that the simulation and `wherry why` share. */
import type { Pod } from '../../types/core/pod.ts';
import type { Ingress } from '../../types/networking.ts';

export const simulatedIngress = {
  className: 'simulated',
  controller: 'simulated.wherry.io/ingress',
  /** The annotation of the IngressClass that has the controller's URL on the user's machine. */
  urlAnnotation: 'simulated.wherry.io/url',
} as const;

/** The controller has no pod. NetworkPolicies see it as this one. */
export const simulatedIngressPod: Pod = {
  metadata: { name: 'ingress', namespace: 'kube-system', labels: { 'k8s-app': 'ingress' } },
  spec: { containers: [{ name: 'ingress' }] },
};

/** Tutorials name these classes. They have no objects, so that the charts of their controllers can still be installed. */
const tutorialClasses: readonly string[] = ['nginx', 'traefik'];
const classAnnotation = 'kubernetes.io/ingress.class';
const controllerAnnotation = /^([^/]*(ingress|nginx|traefik|haproxy|konghq)[^/]*\/|kubernetes\.io\/ingress\.)/;
const maxNamedAnnotations = 3;

/** Returns the class of an Ingress if the simulated controller ignores it. */
export function unservedClassOf(ingress: Ingress): string | undefined {
  const name = classOf(ingress);
  return name === simulatedIngress.className || tutorialClasses.includes(name) ? undefined : name;
}

/** Returns the parts of a served Ingress that the simulated controller ignores, such as "TLS". */
export function findUnsimulatedParts(ingress: Ingress): string[] {
  const { tls = [], rules = [], defaultBackend } = ingress.spec;
  const paths = rules.flatMap(({ http }) => http?.paths ?? []);
  const annotations = Object.keys(ingress.metadata.annotations ?? {}).filter(
    (key) => key !== classAnnotation && controllerAnnotation.test(key),
  );
  const parts = annotations.slice(0, maxNamedAnnotations).map((key) => `the annotation ${key}`);
  if (annotations.length > maxNamedAnnotations) parts.push('further annotations');
  if (tls.length > 0) parts.push('TLS');
  if (defaultBackend?.resource || paths.some(({ backend }) => backend.resource)) parts.push('resource backends');
  if (paths.some(({ path = '' }) => /[*(|^$[]/.test(path))) parts.push('patterns in paths');
  return parts;
}

/** Returns the class that an Ingress names. Without one, it belongs to the simulated controller. */
export function classOf({ metadata, spec }: Ingress): string {
  return spec.ingressClassName || metadata.annotations?.[classAnnotation]?.slice(0, 253) || simulatedIngress.className;
}
