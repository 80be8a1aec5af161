// kube-proxy calls these functions for each endpoint, so it uses those of Node. Browsers get browser.ts.
import { hash } from 'node:crypto';

export { isIPv4 } from 'node:net';

export function sha256Hex(text: string): string {
  return hash('sha256', text);
}
