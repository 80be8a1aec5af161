import {
  bool,
  CliError,
  type CommandSpec,
  defineCommand,
  type Invocation,
  isStatusReason,
  list,
  throwCollected,
} from '@wherry/command-line';
import { ResultPrinter, outputFlags } from '../../printing/result-printer.ts';
import { resourcePath } from '../../resources/api-resource.ts';
import { getObject, type ResourceInfo } from '../../resources/read-objects.ts';
import { listTargets } from '../../resources/select.ts';
import { fieldAt, type Unstructured } from '../../resources/unstructured.ts';

const flags = {
  ...outputFlags,
  filename: list('Filename, directory, or URL to files identifying the resource to update', { short: 'f' }),
  force: bool('Update the CSR even if it is already approved.'),
  recursive: bool('Process the directory used in -f, --filename recursively.', false, { short: 'R' }),
};

interface ApprovalDecision {
  readonly type: 'Approved' | 'Denied';
  readonly opposite: 'Approved' | 'Denied';
  readonly reason: string;
  readonly message: string;
}
const approval: ApprovalDecision = {
  type: 'Approved',
  opposite: 'Denied',
  reason: 'KubectlApprove',
  message: 'This CSR was approved by kubectl certificate approve.',
};
const denial: ApprovalDecision = {
  type: 'Denied',
  opposite: 'Approved',
  reason: 'KubectlDeny',
  message: 'This CSR was denied by kubectl certificate deny.',
};

/** Maximum number of attempts if another client changes the signing request at the same time. */
const maxAttempts = 10;

function approvalCommand(name: string, decision: ApprovalDecision): CommandSpec {
  return defineCommand({
    name,
    summary: `${name === 'approve' ? 'Approve' : 'Deny'} a certificate signing request`,
    usage: '(-f FILENAME | NAME)',
    flags,
    run: async (invocation) => {
      const { args, session, io } = invocation;
      const { filename, recursive, force } = invocation.flags;
      if (args.length === 0 && filename.length === 0)
        throw new CliError('one or more CSRs must be specified as <name> or -f <filename>');
      const resultPrinter = await ResultPrinter.create(invocation);
      const infos: ResourceInfo[] = [];
      if (filename.length > 0)
        infos.push(...(await listTargets(session, io, { args: [], filenames: filename, recursive, verb: name })));
      // A name without a type is a CertificateSigningRequest, even if other arguments have the form `TYPE/NAME`.
      for (const word of args) {
        const named = word.includes('/') ? word : `certificatesigningrequests/${word}`;
        infos.push(...(await listTargets(session, io, { args: [named], verb: name })));
      }
      const errors: unknown[] = [];
      for (const info of infos) {
        try {
          resultPrinter.print(
            info.resource,
            await updateApproval(session, info, decision, force),
            decision.type.toLowerCase(),
          );
        } catch (error) {
          errors.push(error);
        }
      }
      throwCollected(errors);
    },
  });
}

async function updateApproval(
  session: Invocation['session'],
  info: ResourceInfo,
  decision: ApprovalDecision,
  force: boolean,
): Promise<Unstructured> {
  if (info.resource.namespaced) throw new CliError('namespace may not be empty when retrieving a resource by name');
  if (info.resource.plural !== 'certificatesigningrequests')
    throw new CliError(
      `can only handle certificates.k8s.io/v1 certificate signing requests, not ${info.resource.kind}`,
    );
  for (let attempt = 1; ; attempt++) {
    const object = await getObject(session, info);
    const conditions = (fieldAt(object, 'status', 'conditions') ?? []) as { type?: string }[];
    if (conditions.some(({ type }) => type === decision.opposite))
      throw new CliError(`certificate signing request ${JSON.stringify(info.name)} is already ${decision.opposite}`);
    const known = conditions.some(({ type }) => type === decision.type);
    if (known && !force) return object;
    const now = `${new Date().toISOString().slice(0, 19)}Z`;
    const { type, reason, message } = decision;
    const next = { type, status: 'True', reason, message, lastUpdateTime: now };
    const updated = conditions.map((condition) => (condition.type === type ? { ...condition, ...next } : condition));
    const status = {
      ...(object['status'] as object | undefined),
      conditions: known ? updated : [...conditions, next],
    };
    try {
      return await session.request<Unstructured>({
        method: 'PUT',
        path: resourcePath(info.resource, undefined, info.name, 'approval'),
        body: { ...object, status },
      });
    } catch (error) {
      if (!isStatusReason(error, 'Conflict') || attempt >= maxAttempts) throw error;
    }
  }
}

export const certificate: CommandSpec = {
  name: 'certificate',
  summary: 'Modify certificate resources',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [approvalCommand('approve', approval), approvalCommand('deny', denial)],
};
