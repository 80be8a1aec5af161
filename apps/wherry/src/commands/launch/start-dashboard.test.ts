import { expect, test } from 'vitest';
import { browserCommand } from './start-dashboard.ts';

test('the browser is opened by the program of the platform', () => {
  expect(browserCommand('darwin', {})).toEqual(['open']);
  expect(browserCommand('linux', { WAYLAND_DISPLAY: 'wayland-0' })).toEqual(['xdg-open']);
  expect(browserCommand('linux', { WSL_DISTRO_NAME: 'Debian' })).toEqual([
    'rundll32.exe',
    'url.dll,FileProtocolHandler',
  ]);
});

test('a session without a screen has no browser', () => {
  expect(browserCommand('linux', { SSH_CONNECTION: '192.0.2.1' })).toEqual([]);
});
