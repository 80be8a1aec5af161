import { html } from 'htm/preact';
import type { VNode } from 'preact';
import type { ComponentKind } from '../model/component.ts';

/** SVG paths of the icons, on a grid of 24 by 24 units. */
const outlines: Readonly<Record<ComponentKind | 'node' | 'store' | 'service' | 'ingress', string>> = {
  apiserver:
    'M12 9a3 3 0 1 0 0 6 3 3 0 0 0 0-6M12 3v6M12 15v6M4.2 7.5l5.2 3M14.6 13.5l5.2 3M4.2 16.5l5.2-3M14.6 10.5l5.2-3',
  controllers: 'M19.5 12a7.5 7.5 0 0 1-13.2 4.9M4.5 12a7.5 7.5 0 0 1 13.2-4.9M18 3v4.2h-4.2M6 21v-4.2h4.2',
  scheduler: 'M5 4h5v5H5zM14 15h5v5h-5zM14 4h5v5h-5zM7.5 12v5.5H11M9 15.5l2 2-2 2',
  kubelet: 'M4 8l8-4 8 4v8l-8 4-8-4zM4 8l8 4 8-4M12 12v8',
  proxy: 'M3 12h6l5-6h6M9 12l5 6h6M17.5 3.5L20 6l-2.5 2.5M17.5 15.5L20 18l-2.5 2.5',
  dns: 'M5 4h12a2 2 0 0 1 2 2v14H7a2 2 0 0 1-2-2zM5 18a2 2 0 0 1 2-2h12M9 8h6',
  metrics: 'M4 20V4M4 20h16M8 16v-4M12 16V8M16 16v-6',
  cloud: 'M7 18a4 4 0 0 1-.5-8A6 6 0 0 1 18 9.5a4.3 4.3 0 0 1-.5 8.5zM12 12v9M9.5 18.500l2.500 2.500 2.500-2.500',
  host: 'M3 12h4l2.500-6 5 12 2.500-6h4',
  client: 'M4 5h16v14H4zM8 10l2.500 2.500L8 15M13 15h3.500',
  node: 'M4 5h16v6H4zM4 13h16v6H4zM7.500 8h.01M7.500 16h.01',
  service: 'M9 3h6v5H9zM3 16h5v5H3zM16 16h5v5h-5zM12 8v4M5.500 16v-4h13v4',
  ingress: 'M13 4h7v16h-7M3 12h11M10 8l4 4-4 4',
  store: 'M5 6c0-4 14-4 14 0v12c0 4-14 4-14 0zM5 6c0 4 14 4 14 0M5 12c0 4 14 4 14 0',
};

/** An icon beside a text. It is hidden from screen readers, because the text has the same meaning. */
export function Icon({ name, size = 20 }: { name: keyof typeof outlines; size?: number }): VNode {
  return html`<svg class="picture-icon" width=${size} height=${size} viewBox="0 0 24 24" aria-hidden="true">
    <path d=${outlines[name]} />
  </svg>` as VNode;
}
