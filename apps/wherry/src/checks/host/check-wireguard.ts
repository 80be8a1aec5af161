import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { wireguard } from '@wherry/api/wireguard';
import { finding, type Finding } from '../../host/finding.ts';
import { findPackageManager, installHint, isOnPath } from '../../host/packages.ts';
import { canCreateLink, isModuleAvailable } from '../facts/gather-kernel.ts';

/** Checks the requirements of the pod network backend wireguard. */
export async function checkWireguard(): Promise<Finding[]> {
  const manager = findPackageManager();
  const isInKernel = (await canCreateLink(['wireguard'])) ?? isModuleAvailable('wireguard') === true;
  const hasProgram = isOnPath('wireguard-go');
  const hasDevice = readFileSync('/proc/net/dev', 'utf8').includes(`${wireguard.device}:`);
  return [
    finding('wg', isOnPath('wg'), {
      found: 'installed',
      fatal: true,
      problem: 'wg is not installed: the pod network of this cluster uses WireGuard',
      remedy: installHint('wg', manager),
    }),
    finding('WireGuard', isInKernel || (hasProgram && existsSync('/dev/net/tun')), {
      found: isInKernel ? 'kernel module' : 'wireguard-go',
      fatal: true,
      problem: `this kernel has no WireGuard, and wireguard-go ${hasProgram ? 'lacks /dev/net/tun' : 'is not installed'}`,
      remedy: hasProgram ? 'install a kernel with the module wireguard or tun' : installHint('wireguard-go', manager),
    }),
    finding('WireGuard port', hasDevice || (await isPortFree()), {
      found: `${wireguard.port}/udp`,
      fatal: true,
      problem: `the port ${wireguard.port}/udp is in use`,
      remedy: 'stop the program or the VPN that uses it',
    }),
  ];
}

async function isPortFree(): Promise<boolean> {
  await using socket = createSocket('udp4');
  try {
    await once(socket.bind(wireguard.port), 'listening');
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    return false;
  }
}
