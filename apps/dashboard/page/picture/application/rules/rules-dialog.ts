import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { Dialog } from '../../../ui/dialog.ts';
import type { ServiceItem } from '../model/services.ts';

export function RulesDialog({ service, onClose }: { service: ServiceItem; onClose: () => void }): VNode {
  return html`<${Dialog} title=${`Service ${service.name}`} onClose=${onClose}>${service.summary}<//>` as VNode;
}
