import type { VNode } from 'preact';
import { html } from 'htm/preact';
import { isForbidden } from '../client/request.ts';
import { hasLogin } from '../client/session.ts';
import { linkTo, setQuery, useAddress } from '../state/address.ts';
import { useTable } from '../state/live-table.ts';
import { useStore } from '../state/store.ts';
import { userNamespace } from '../state/user-namespace.ts';
import { Icon } from '../ui/icon.ts';
import { nextTheme, theme } from '../ui/theme.ts';
import { LogOut } from './connection-notice.ts';
import { SimulatedNotice } from './simulated-notice.ts';
import { TimeTravel } from './time-travel.ts';

const themeLabels = { auto: 'Colours: as the system', light: 'Colours: light', dark: 'Colours: dark' } as const;
const themeIcons = { auto: 'system', light: 'sun', dark: 'moon' } as const;
/** A narrow window hides the navigation, and has these links in the toolbar. */
const lessons = { '/picture': 'Picture', '/tour': 'Tour', '/lessons': 'Lessons' };

/** The toolbar above all views. It contains the selected namespace and the selected time, which apply to all views. */
export function Toolbar(): VNode {
  const current = useStore(theme);
  const { path } = useAddress();
  return html`<header class=${path in lessons ? 'toolbar toolbar-of-lesson' : 'toolbar'}>
    <nav class="lesson-links" aria-label="Understand">
      ${Object.entries(lessons).map(
        ([to, title]) => html`<a href=${linkTo(to)} aria-current=${to === path ? 'page' : undefined}>${title}</a>`,
      )}
    </nav>
    <${NamespaceFilter} />
    <${TimeTravel} />
    <${SimulatedNotice} />
    <span class="spacer"></span>
    <a class="button button-quiet" href=${linkTo('/create')}>Create</a>
    <button class="icon-button" onClick=${nextTheme} title=${themeLabels[current]} aria-label=${themeLabels[current]}>
      <${Icon} name=${themeIcons[current]} />
    </button>
    ${hasLogin() && html`<${LogOut} label="Log out" />`}
  </header>`;
}

function NamespaceFilter(): VNode {
  const { namespace = '' } = useAddress().query;
  const { items, error } = useTable({ group: '', version: 'v1', plural: 'namespaces' });
  const { name: own, isLimited } = userNamespace();
  const change = ({ currentTarget }: { currentTarget: { value: string } }): void =>
    setQuery({ namespace: currentTarget.value.trim() || (isLimited ? own : undefined) });
  if (isForbidden(error))
    return html`<input type="text" class="namespace" aria-label="Namespace" title="Namespace" placeholder="All namespaces"
      key=${namespace} defaultValue=${namespace} onChange=${change} />`;
  const names = items.map(({ object }) => object.metadata.name ?? '');
  const all = [...new Set([...names, ...(namespace === '' ? [] : [namespace])])].toSorted();
  return html`<select class="select namespace" aria-label="Namespace" value=${namespace} onChange=${change}>
    ${!isLimited && html`<option value="">All namespaces</option>`}
    ${all.map((name) => html`<option key=${name} value=${name}>${name}</option>`)}
  </select>`;
}
