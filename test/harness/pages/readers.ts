import { chmodSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Host } from '../hosts/host.ts';
import { checkoutRoot, kubectl, programPath, wherry } from '../programs.ts';
import type { Reader } from './shell.ts';

/**
 * A user of this machine with `wherry`, kubectl and etcdctl on the PATH.
 * @param bin a folder for links to programs, which is created
 */
export function readerHere(bin: string): Reader {
  linkPrograms(bin);
  return { cwd: checkoutRoot, environment: environmentWith([bin, dirname(wherry)]), enter: [] };
}

/**
 * A user of one of several simulated hosts. `wherry` gets flags for its home folder, its address and its Docker engine,
 * which it would find by itself on a separate machine.
 */
export function readerOn(host: Host, bin: string): Reader {
  linkPrograms(bin);
  const home = `--home=${host.home}`;
  const script = join(bin, 'wherry');
  writeFileSync(
    script,
    `#!/bin/sh
case "$1" in
init|join|doctor) exec ${wherry} "$@" ${home} ${host.flags.join(' ')} ;;
reset|status|settings|upgrade|restart|token|certs|etcd) exec ${wherry} "$@" ${home} ;;
*) exec ${wherry} "$@" ;;
esac
`,
  );
  chmodSync(script, 0o755);
  const environment = { ...environmentWith([bin]), HOME: host.folder, DOCKER_HOST: host.engine.endpoint };
  // On a separate machine, the home folder would be /etc/wherry.
  const type = (text: string): string => text.replaceAll('/etc/wherry', host.home);
  return { cwd: checkoutRoot, environment, enter: host.enter, type };
}

function linkPrograms(bin: string): void {
  mkdirSync(bin, { recursive: true });
  symlinkSync(kubectl, join(bin, 'kubectl'));
  const etcdctl = programPath('etcdctl-3.4');
  if (existsSync(etcdctl)) symlinkSync(etcdctl, join(bin, 'etcdctl'));
}

function environmentWith(first: readonly string[]): NodeJS.ProcessEnv {
  const environment = { ...process.env };
  // Variables of the tests, which a user does not have.
  for (const name of ['NODE_OPTIONS', 'NODE_ENV', 'KUBECONFIG', 'VITEST', 'TEST']) delete environment[name];
  const path = (process.env['PATH'] ?? '').split(':').filter((folder) => !folder.includes('node_modules'));
  return { ...environment, PATH: [...first, ...path].join(':'), TERM: 'dumb' };
}
