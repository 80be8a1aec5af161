import { html, render } from 'htm/preact';
import { storeSessionKey } from './client/session.ts';
import { Frame } from './frame/frame.ts';
import { startNavigation } from './state/address.ts';
import { loadUserNamespace } from './state/user-namespace.ts';
import { restoreTheme } from './ui/theme.ts';

storeSessionKey();
restoreTheme();
// After a login, the page is loaded again, so that a reload does not send the form a second time.
if (location.pathname === '/login') location.replace('/');
else {
  await loadUserNamespace();
  startNavigation();
  render(html`<${Frame} />`, document.getElementById('page') as HTMLElement);
}
