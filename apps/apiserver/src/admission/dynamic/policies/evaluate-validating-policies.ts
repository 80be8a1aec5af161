import type { ValidatingAdmissionPolicyBinding } from '@wherry/api';
import { forbidden, type StatusError } from '@wherry/apimachinery';
import { groupResource } from '../../../registry/object-meta.ts';
import type { AdmissionRequest, ServerRegistry } from '../../plugin.ts';
import { loggable, recordAnnotations } from '../record.ts';
import type { CompiledValidatingPolicy } from './compile.ts';
import { evaluateValidatingPolicy, type ValidationFailure } from './evaluate-policy.ts';
import { findPolicyInvocations, createExpressionInput, type PolicyInvocation } from './invocations.ts';

type Binding = ValidatingAdmissionPolicyBinding;

interface Denial {
  readonly policy: string;
  readonly binding: string | undefined;
  readonly failure: Pick<ValidationFailure, 'message' | 'reason'>;
}

/** A failure of a binding with the action Audit. The fields have the names of upstream's audit annotation. */
interface AuditedFailure {
  readonly message: string;
  readonly policy: string;
  readonly binding: string;
  readonly expressionIndex: number;
  readonly validationActions: readonly string[];
}

const validationFailure = 'validation.policy.admission.k8s.io/validation_failure';
/** Maximum number of failures in the audit annotation, as in upstream. */
const maxAuditedFailures = 50;
const codes: Readonly<Record<string, number>> = { Forbidden: 403, Unauthorized: 401, RequestEntityTooLarge: 413 };

/** Evaluates all policies, so that no warning or audit annotation is missing. Then throws the first denial. */
export async function evaluateValidatingPolicies(
  policies: readonly CompiledValidatingPolicy[],
  request: AdmissionRequest,
  registry: ServerRegistry,
): Promise<void> {
  const denials: Denial[] = [];
  const audited: AuditedFailure[] = [];
  for (const compiled of policies) await new PolicyEvaluation(compiled, request, registry, denials, audited).run();
  if (audited.length > 0) request.context?.audit?.annotate(validationFailure, JSON.stringify(audited));
  if (denials[0] !== undefined) throw refusal(request, denials[0]);
}

/** The evaluation of one policy for one request. */
class PolicyEvaluation {
  readonly #compiled: CompiledValidatingPolicy;
  readonly #request: AdmissionRequest;
  readonly #registry: ServerRegistry;
  readonly #denials: Denial[];
  readonly #audited: AuditedFailure[];

  constructor(
    compiled: CompiledValidatingPolicy,
    request: AdmissionRequest,
    registry: ServerRegistry,
    denials: Denial[],
    audited: AuditedFailure[],
  ) {
    this.#compiled = compiled;
    this.#request = request;
    this.#registry = registry;
    this.#denials = denials;
    this.#audited = audited;
  }

  async run(): Promise<void> {
    const { metadata, spec } = this.#compiled.policy;
    const misconfigured = (message: string, binding: Binding | undefined): void => {
      if (spec.failurePolicy === 'Ignore') return;
      const failure = { message, reason: 'Invalid' };
      this.#denials.push({ policy: metadata.name, binding: binding?.metadata.name, failure });
    };
    const found = await findPolicyInvocations(this.#compiled, this.#request, this.#registry, misconfigured);
    for (const invocation of found) await this.#evaluate(invocation);
  }

  async #evaluate(invocation: PolicyInvocation<Binding>): Promise<void> {
    using input = (await createExpressionInput(this.#compiled, invocation, this.#request, this.#registry)).input;
    const { failures, annotations } = await evaluateValidatingPolicy(this.#compiled, input);
    const { name } = this.#compiled.policy.metadata;
    for (const failure of failures) this.#act(invocation.binding, failure);
    recordAnnotations(this.#request, this.#registry, { kind: 'policy', name }, annotations);
  }

  #act(binding: Binding, failure: ValidationFailure): void {
    const policy = this.#compiled.policy.metadata.name;
    const name = binding.metadata.name;
    const { message, index } = failure;
    const { validationActions } = binding.spec;
    if (validationActions.includes('Deny')) this.#denials.push({ policy, binding: name, failure });
    if (validationActions.includes('Warn'))
      this.#request.warn?.(
        `Validation failed for ValidatingAdmissionPolicy '${policy}' with binding '${name}': ${message}`,
      );
    if (validationActions.includes('Audit')) {
      const value = { policy, binding: name, expressionIndex: index, validationActions };
      this.#registry.log.info(
        { [validationFailure]: [{ message: loggable(this.#request, message), ...value }] },
        'audit annotations of a policy',
      );
      const audit = this.#request.context?.audit;
      if (audit !== undefined && this.#audited.length < maxAuditedFailures)
        this.#audited.push({ message: audit.recordable(message), ...value });
    }
  }
}

function refusal(request: AdmissionRequest, { policy, binding, failure }: Denial): StatusError {
  const by = binding === undefined ? '' : ` with binding '${binding}'`;
  const message = `ValidatingAdmissionPolicy '${policy}'${by} denied request: ${failure.message}`;
  const refused = forbidden(groupResource(request.served), request.name, message);
  refused.status.reason = failure.reason;
  refused.status.code = codes[failure.reason] ?? 422;
  refused.status.details = { ...refused.status.details, causes: [{ message }] };
  return refused;
}
