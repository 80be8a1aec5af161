import { expect, onTestFinished, test, vi } from 'vitest';
import { host, setHost } from '../client/host.ts';

test('an address that has changed while the page was loading stays, and the exercises are the lessons', async () => {
  const location = { hash: '#/picture' };
  const history = { replaceState: (_state, _title, url) => Object.assign(location, { hash: url }) };
  const original = host;
  setHost({ linkPrefix: '#', window: { location, history, addEventListener: vi.fn() } });
  vi.stubGlobal('addEventListener', vi.fn());
  onTestFinished(() => {
    setHost(original);
    vi.unstubAllGlobals();
  });
  const { startNavigation } = await import('./address.ts?own');
  location.hash = '#/exercises';
  startNavigation();
  expect(location.hash).toBe('#/lessons');
});
