import {
  addSourceToError,
  bool,
  CliError,
  type CommandSpec,
  defineCommand,
  type Invocation,
  list,
  string,
  throwCollected,
} from '@wherry/command-line';
import { toYaml } from '../../printing/yaml.ts';
import { withLastApplied } from '../../resources/last-applied.ts';
import { ResultPrinter, outputFlags } from '../../printing/result-printer.ts';
import { resourcePath } from '../../resources/api-resource.ts';
import type { ResourceInfo } from '../../resources/read-objects.ts';
import { listTargetsFromFlags, selectionFlags } from '../../resources/select.ts';
import { withoutResourceVersion, type Unstructured } from '../../resources/unstructured.ts';
import { dryRunFlag, parseDryRun, validateFlag, writeQuery } from '../../resources/write-options.ts';
import { createFlags } from './create-from-flags.ts';
import { createClusterRoleBinding, createRoleBinding } from './role-bindings.ts';
import { createConfigMap } from './config-map.ts';
import { createDeployment } from './deployment.ts';
import { createPodDisruptionBudget } from './pod-disruption-budget.ts';
import { createIngress } from './ingress.ts';
import { createCronJob, createJob } from './job.ts';
import { createPriorityClass } from './priority-class.ts';
import { createNamespace, createQuota } from './namespace.ts';
import { createClusterRole, createRole } from './roles.ts';
import { createSecret } from './secret.ts';
import { createService } from './service.ts';
import { createServiceAccount, createToken } from './service-account.ts';

const flags = {
  ...outputFlags,
  ...dryRunFlag,
  ...validateFlag,
  edit: bool('Edit the API resource before creating'),
  'field-manager': createFlags['field-manager'],
  selector: selectionFlags.selector,
  filename: list('Filename, directory, URL, or - to use to create the resource', { short: 'f' }),
  recursive: bool('Process the directory used in -f, --filename recursively.', false, { short: 'R' }),
  raw: string('Raw URI to POST to the server. Uses the transport specified by the kubeconfig file.'),
  'save-config': bool('If true, the configuration of current object will be saved in its annotation.'),
};

const fromFiles = defineCommand({
  name: 'create',
  summary: 'Create a resource from a file or from stdin',
  usage: '-f FILENAME',
  flags,
  run: async (invocation) => {
    const { session, args } = invocation;
    if (args.length > 0)
      throw new CliError(`Unexpected args: [${args.join(' ')}]\nSee 'wherry create -h' for help and examples`);
    if (invocation.flags.filename.length === 0) throw new CliError('must specify one of -f and -k');
    if (invocation.flags.raw) {
      const { sendRaw } = await import('../../resources/raw.ts');
      return await sendRaw(invocation, 'POST', invocation.flags.raw, invocation.flags.filename);
    }
    const dryRun = parseDryRun(invocation.flags['dry-run']);
    const resultPrinter = await ResultPrinter.create(invocation, dryRun);
    const infos = await listTargetsFromFlags(invocation, [], 'create');
    if (infos.length === 0) throw new CliError('no objects passed to create');
    const errors: unknown[] = [];
    for (const info of infos) {
      try {
        const object = invocation.flags.edit ? await editFirst(invocation, info) : info.object;
        if (!object) continue;
        const body = invocation.flags['save-config'] ? withLastApplied(object) : object;
        const created =
          dryRun === 'client'
            ? body
            : await session.request<Unstructured>({
                method: 'POST',
                path: resourcePath(info.resource, info.namespace),
                query: writeQuery(dryRun, invocation.flags['field-manager'], invocation.flags.validate),
                body: withoutResourceVersion(body),
              });
        resultPrinter.print(info.resource, created, 'created');
      } catch (error) {
        errors.push(addSourceToError(error, 'creating', info.source));
      }
    }
    throwCollected(errors);
  },
});

async function editFirst(
  invocation: Pick<Invocation, 'io' | 'err'>,
  info: ResourceInfo,
): Promise<Unstructured | undefined> {
  const { editObjectText } = await import('../../resources/edit-text.ts');
  const edited = await editObjectText(invocation, info, toYaml(info.object));
  if (edited === undefined) invocation.err('Edit cancelled, no changes made.\n');
  return edited;
}

export const create: CommandSpec = {
  ...fromFiles,
  subcommands: [
    createClusterRole,
    createClusterRoleBinding,
    createConfigMap,
    createCronJob,
    createDeployment,
    createIngress,
    createJob,
    createNamespace,
    createPodDisruptionBudget,
    createPriorityClass,
    createQuota,
    createRole,
    createRoleBinding,
    createSecret,
    createService,
    createServiceAccount,
    createToken,
  ],
};
