import { useEffect } from 'preact/hooks';
import { clusterName } from '../client/cluster-name.ts';

/** Sets the title of the window while a view is shown. */
export function useTitle(title: string): void {
  useEffect(() => setTitle(title), [title]);
}

/** The name of the cluster distinguishes the tabs of several dashboards. */
export function setTitle(title: string): void {
  document.title = [title, clusterName(), 'Wherry'].filter(Boolean).join(' · ');
}
