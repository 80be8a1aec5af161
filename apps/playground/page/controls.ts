import { humanDuration } from '@wherry/basics/duration';
import { useStore } from '@wherry/dashboard/page/state/store.ts';
import { showToast } from '@wherry/dashboard/page/state/toasts.ts';
import { Menu, type MenuItem } from '@wherry/dashboard/page/ui/menu.ts';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { parts } from '../src/worker/messages.ts';
import { aheadMs, cluster, phase, stoppedParts, warn } from './cluster.ts';
import { confirmReset } from './dialogs.ts';
import { chooseFiles } from './files.ts';

const clockSteps = { '1 minute': 60_000, '6 minutes': 360_000, '1 hour': 3_600_000 };
/** Present if the page is published with the manual. */
const manual = document.querySelector<HTMLLinkElement>('link[rel=help]');

/** The menus that stop parts of the cluster, move its clock and reset it. */
export function Controls({ onAbout }: { readonly onAbout: () => void }): VNode {
  const stopped = useStore(stoppedParts);
  const [activity, setActivity] = useState<string>();
  const ahead = useStore(aheadMs);
  const disabledReason = useStore(phase) === 'running' ? activity : 'The cluster does not run';
  const item = (label: string, doing: string, action: () => Promise<void>): MenuItem => ({
    label,
    disabledReason,
    onSelect() {
      setActivity(doing);
      action()
        .catch((error: Error) => warn(`"${label}" has failed: ${error.message}`))
        .finally(() => setActivity(undefined));
    },
  });
  const switches = parts.map((part) => {
    const starts = stopped.includes(part);
    const isNode = part.startsWith('node');
    const verb = starts ? 'Start' : 'Stop';
    const label = isNode ? `${verb} ${part}` : `${verb} the ${part}`;
    return item(label, 'One moment', async () => {
      await cluster.setRunning(part, starts);
      if (isNode && !starts) {
        showToast('The cluster notices after 40 s, and replaces the pods 5 minutes later. The clock can skip this.');
      }
    });
  });
  const steps = Object.entries(clockSteps).map(([name, ms]) =>
    item(`Skip ${name}`, 'The clock is moving', () => cluster.advanceClock(ms)),
  );
  const more: MenuItem[] = [
    { label: 'Add files', onSelect: chooseFiles, disabledReason },
    { label: 'About this page', onSelect: onAbout },
    ...(manual ? [{ label: 'Read the manual', onSelect: () => void open(manual.href) }] : []),
    { label: 'Reset the cluster', onSelect: () => void confirmReset(), isDangerous: true },
  ];
  return html`<p class="tone-warning" role="status">${activity ?? (stopped.length > 0 && `Stopped: ${stopped.join(', ')}`)}</p>
    <${Menu} label="Stop or start" items=${switches} />
    <${Menu} label=${ahead > 0 ? `Clock +${humanDuration(ahead)}` : 'Clock'} items=${steps} />
    <${Menu} label="More" items=${more} />`;
}
