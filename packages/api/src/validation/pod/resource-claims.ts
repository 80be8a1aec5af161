import { fieldDuplicate, fieldInvalid, fieldNotFound, fieldRequired } from '@wherry/apimachinery';
import type { ResourceClaim } from '../../types/core/container.ts';
import type { PodSpec } from '../../types/core/pod.ts';
import { validateDns1123Label, validateDns1123Subdomain, type FieldErrors } from '../rules.ts';
import { asNewerRule } from '../stored-errors.ts';

/** Validates the ResourceClaims of a pod and the references of its containers to them. */
export function* validatePodResourceClaims(spec: PodSpec, field: string): FieldErrors {
  const names = new Set<string>();
  for (const [index, claim] of (spec.resourceClaims ?? []).entries()) {
    const path = `${field}.resourceClaims[${index}]`;
    if (claim.name === '') yield fieldRequired(`${path}.name`);
    else if (names.has(claim.name)) yield fieldDuplicate(`${path}.name`, claim.name);
    else yield* validateDns1123Label(claim.name, `${path}.name`);
    names.add(claim.name);
    const { resourceClaimName: name, resourceClaimTemplateName: template } = claim;
    if (name !== undefined && template !== undefined) {
      const detail = 'at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified';
      yield fieldInvalid(path, claim, detail);
    }
    if (name === undefined && template === undefined) {
      yield fieldInvalid(path, claim, 'must specify one of: `resourceClaimName`, `resourceClaimTemplateName`');
    }
    if (name !== undefined) yield* validateDns1123Subdomain(name, `${path}.resourceClaimName`);
    if (template !== undefined) yield* validateDns1123Subdomain(template, `${path}.resourceClaimTemplateName`);
  }
  for (const list of ['containers', 'initContainers'] as const) {
    for (const [index, container] of (spec[list] ?? []).entries()) {
      yield* validateContainerResourceClaims(
        container.resources?.claims ?? [],
        names,
        `${field}.${list}[${index}].resources.claims`,
      );
    }
  }
}

const maxShownNames = 100;

function* validateContainerResourceClaims(
  claims: readonly ResourceClaim[],
  known: ReadonlySet<string>,
  field: string,
): FieldErrors {
  const seen = new Set<string>();
  for (const [index, { name, request = '' }] of claims.entries()) {
    const path = `${field}[${index}]`;
    if (name === '') {
      yield fieldRequired(path);
      continue;
    }
    const key = `${name}/${request}`;
    if (seen.has(`${name}/`) || seen.has(key)) yield fieldDuplicate(path, request === '' ? name : key);
    seen.add(key);
    if (request !== '') yield* asNewerRule(validateDns1123Label(request, `${path}.request`));
    if (known.has(name)) continue;
    const list =
      known.size === 0 ? ' which is empty' : `: ${known.values().take(maxShownNames).toArray().sort().join(', ')}`;
    yield { ...fieldNotFound(path, name), detail: `must be one of the names in pod.spec.resourceClaims${list}` };
  }
}
