import type { Plugin, PodInfo } from '@wherry/scheduling';

export type BindPod = (info: PodInfo, nodeName: string, signal: AbortSignal) => Promise<void>;

/** Binds pods through the subresource pods/binding. */
export function defaultBinder(bind: BindPod): Plugin {
  return {
    name: 'DefaultBinder',
    async bind(info, nodeName, signal) {
      await bind(info, nodeName, signal);
      return true;
    },
  };
}
