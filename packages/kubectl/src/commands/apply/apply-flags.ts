import { bool, duration, int, type Invocation, list, string } from '@wherry/command-line';
import { outputFlags } from '../../printing/result-printer.ts';
import { selectionFlags } from '../../resources/select.ts';
import { dryRunFlag, validateFlag } from '../../resources/write-options.ts';
import { clientSideApplyManager } from '../../resources/last-applied.ts';

const { filename, recursive, selector } = selectionFlags;
export const applyFlags = {
  ...outputFlags,
  ...dryRunFlag,
  ...validateFlag,
  all: bool('Select all resources in the namespace of the specified resource types.'),
  cascade: string(
    'Must be "background", "orphan", or "foreground". Selects the deletion cascading strategy for the dependents.',
    'background',
    { noOptDefault: 'background' },
  ),
  filename,
  recursive,
  selector,
  'field-manager': string('Name of the manager used to track field ownership.', clientSideApplyManager),
  force: bool('If true, delete and re-create objects that cannot be updated.'),
  'force-conflicts': bool('If true, server-side apply will force the changes against conflicts.'),
  'grace-period': int('Period of time in seconds given to a pruned resource to terminate gracefully.', -1),
  'openapi-patch': bool('Has no effect; accepted for compatibility.', true, { hidden: true }),
  overwrite: bool('Automatically resolve conflicts between the modified and live configuration.', true, {
    hidden: true,
  }),
  prune: bool('Automatically delete resource objects that do not appear in the configs and were applied before.'),
  'prune-allowlist': list('Overwrite the default allowlist with <group/version/kind> for --prune'),
  'server-side': bool('If true, apply runs in the server instead of the client.'),
  subresource: string('If specified, apply to this subresource of the object. It requires --server-side.'),
  timeout: duration('The length of time to wait before giving up on a delete', 0),
  wait: bool('If true, wait for pruned resources to be gone before returning. This waits for finalizers.'),
};

export type ApplyInvocation = Invocation<typeof applyFlags>;
