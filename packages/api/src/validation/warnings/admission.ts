import type { KubeObject } from '@wherry/apimachinery';
import { staticAdmissionSuffix, staticAdmissionSuffixMessage } from '../../logic/upstream/static-admission.ts';
import {
  localSubjectAccessReviews,
  selfSubjectAccessReviews,
  selfSubjectReviews,
  selfSubjectRulesReviews,
  subjectAccessReviews,
  tokenReviews,
} from '../../resources/access.ts';
import type { ValidatingWebhookConfiguration } from '../../types/admission-webhooks.ts';

/** These resources skip admission, so that a failing webhook cannot stop authentication and authorization. */
const reviews = [
  selfSubjectReviews,
  tokenReviews,
  localSubjectAccessReviews,
  selfSubjectAccessReviews,
  selfSubjectRulesReviews,
  subjectAccessReviews,
];

/** Returns the warnings about a webhook configuration, an admission policy or a binding. */
export function* admissionWarnings(object: KubeObject): Iterable<string> {
  const { metadata, webhooks = [] } = object as ValidatingWebhookConfiguration;
  if (metadata.name.endsWith(staticAdmissionSuffix)) yield `metadata.name: ${staticAdmissionSuffixMessage}`;
  for (const [i, { rules = [] }] of webhooks.entries()) {
    for (const [j, { apiGroups = [], resources = [] }] of rules.entries()) {
      for (const { group, plural } of reviews) {
        if (apiGroups.includes(group) && resources.includes(plural))
          yield `webhooks[${i}].rules[${j}]: ${plural}.${group} is excluded from admission webhooks; this rule will have no effect`;
      }
    }
  }
}
