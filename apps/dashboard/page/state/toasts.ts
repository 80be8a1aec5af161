import { createStore } from './store.ts';

interface Toast {
  readonly id: number;
  readonly text: string;
  readonly isError: boolean;
}

const maxToasts = 4;
const visibleMs = 6_000;
export const toasts = createStore<readonly Toast[]>([]);
let lastId = 0;

/** Shows a short message at the edge of the page, for example after an action. */
export function showToast(text: string, { isError = false } = {}): void {
  const toast = { id: ++lastId, text, isError };
  toasts.set([...toasts.get(), toast].slice(-maxToasts));
  setTimeout(() => dismissToast(toast.id), isError ? visibleMs * 2 : visibleMs);
}

export function dismissToast(id: number): void {
  toasts.set(toasts.get().filter((toast) => toast.id !== id));
}
