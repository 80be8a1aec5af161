import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { patchObject } from '../../client/objects.ts';
import { ActionDialog } from '../action-dialog.ts';
import type { ActionProps } from '../action-props.ts';
import { kubectlCommand } from '../kubectl-command.ts';
import type { Target } from '../permissions.ts';

export function Cordon({ target, onClose }: ActionProps): VNode {
  const run = async (): Promise<string> => {
    await setUnschedulable(target, true);
    return `${target.name} gets no new pods.`;
  };
  return html`<${ActionDialog}
    title=${`Cordon ${target.name}`} confirm="Cordon" run=${run} onClose=${onClose}
    command=${kubectlCommand(['cordon', target.name])}
  >
    <p>The node gets no new pods. Its pods keep running.</p>
  <//>`;
}

export function Uncordon({ target, onClose }: ActionProps): VNode {
  const run = async (): Promise<string> => {
    await setUnschedulable(target, false);
    return `${target.name} gets new pods again.`;
  };
  return html`<${ActionDialog}
    title=${`Uncordon ${target.name}`} confirm="Uncordon" run=${run} onClose=${onClose}
    command=${kubectlCommand(['uncordon', target.name])}
  >
    <p>The node gets new pods again.</p>
  <//>`;
}

export async function setUnschedulable(node: Target, unschedulable: boolean): Promise<void> {
  await patchObject(node, { spec: { unschedulable: unschedulable || null } });
}
