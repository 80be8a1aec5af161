import { groupResource } from '../../registry/object-meta.ts';
import type { Registry } from '../../registry/registry.ts';
import { textForLog } from '../../request/recorded-text.ts';
import type { AdmissionRequest } from '../plugin.ts';

/** Returns a text of a webhook or a policy about a request, as the apiserver may log it. */
export function loggable({ served, subresource }: AdmissionRequest, text: string): string {
  return textForLog({ ...groupResource(served), subresource }, text);
}

/** Writes the audit annotations of a webhook or a policy to the audit event and to the apiserver's log. */
export function recordAnnotations(
  request: AdmissionRequest,
  { log }: Registry,
  source: { readonly kind: 'webhook' | 'policy'; readonly name: string },
  annotations: Readonly<Record<string, string>>,
): void {
  const audit = request.context?.audit;
  const logged: Record<string, string> = {};
  for (const [key, text] of Object.entries(annotations)) {
    audit?.annotate(`${source.name}/${key}`, audit.recordable(text));
    logged[`${source.name}/${key}`] = loggable(request, text);
  }
  if (Object.keys(logged).length > 0) log.info(logged, `audit annotations of a ${source.kind}`);
}
