import { spawn } from 'node:child_process';

/** Opens an address in the user's browser, if this session has one. */
export function openBrowser(address: string, env: NodeJS.ProcessEnv): void {
  const [program, ...args] = browserCommand(process.platform, env);
  if (program === undefined) return;
  const browser = spawn(program, [...args, address], { env, stdio: 'ignore', detached: true });
  // The address has been printed, so a missing program is not an error.
  browser.on('error', () => undefined);
  browser.unref();
}

/** Returns the program that opens an address, or nothing for a session without a screen. */
export function browserCommand(platform: NodeJS.Platform, env: NodeJS.ProcessEnv): readonly string[] {
  if (platform === 'darwin') return ['open'];
  if (platform === 'win32' || env['WSL_DISTRO_NAME']) return ['rundll32.exe', 'url.dll,FileProtocolHandler'];
  const hasScreen = Boolean(env['DISPLAY']) || Boolean(env['WAYLAND_DISPLAY']);
  return hasScreen ? ['xdg-open'] : [];
}
