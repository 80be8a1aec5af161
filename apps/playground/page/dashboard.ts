import { setHost, type Host } from '@wherry/dashboard/page/client/host.ts';

// The dashboard has a frame of its own, so that its layout follows the room beside the terminal.
const { dashboardHost } = parent as { dashboardHost?: Host };
if (dashboardHost === undefined) {
  location.replace(`./${location.hash}`);
} else {
  setHost(dashboardHost);
  await import('@wherry/dashboard/page/main.ts');
}
