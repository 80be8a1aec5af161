import { host } from '../client/host.ts';
import { createStore, type Store } from '../state/store.ts';

type Theme = 'auto' | 'light' | 'dark';

const storageKey = 'theme';
const themes: readonly Theme[] = ['auto', 'light', 'dark'];

/** The colour theme that the user has selected. `auto` follows the setting of the system. */
export const theme: Store<Theme> = createStore<Theme>('auto');

/** Applies the theme that the user selected during the last visit. */
export function restoreTheme(): void {
  apply(themes.find((one) => one === host.storage.getItem(storageKey)) ?? 'auto');
}

export function nextTheme(): void {
  apply(themes[(themes.indexOf(theme.get()) + 1) % themes.length] ?? 'auto');
  host.storage.setItem(storageKey, theme.get());
}

function apply(chosen: Theme): void {
  theme.set(chosen);
  document.documentElement.dataset['theme'] = chosen;
}
