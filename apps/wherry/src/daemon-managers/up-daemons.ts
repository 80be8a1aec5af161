import { hostname } from 'node:os';
import { singleHostComponents, defaultPodCidr, defaultServiceCidr } from '../daemons/components.ts';
import { countControlPlanes } from '../daemons/control-plane.ts';
import { daemonCommandLine, findRunningDaemon } from '../daemons/processes.ts';
import { readHost } from '../host/host.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { chooseServiceManager } from './choose-service-manager.ts';
import type { ServiceManager, ServiceState } from './service-manager.ts';

/** Returns the daemons of this host, whichever command started them. */
export function daemonList(paths: ClusterPaths): Pick<ServiceManager, 'list'> {
  return readHost(paths) === undefined ? upDaemons(paths) : chooseServiceManager(paths);
}

/** Lists the daemons of `wherry up`, which have no service manager. They are found by their PID files. */
function upDaemons(paths: ClusterPaths): Pick<ServiceManager, 'list'> {
  return {
    list: async () => {
      const controlPlanes = countControlPlanes(paths);
      if (controlPlanes === 0) return [];
      const ranges = { podCidr: defaultPodCidr, serviceCidr: defaultServiceCidr };
      // Only the names, programs and health endpoints are used here.
      const settings = { ...ranges, controlPlanes, nodeName: hostname().toLowerCase(), nodeIp: '', dockerEndpoint: '' };
      return singleHostComponents(paths, settings).map((component): ServiceState => {
        const { name, health } = component;
        const found = findRunningDaemon(paths, component);
        return {
          name,
          health,
          command: [...(found?.command ?? daemonCommandLine(component))],
          restarts: 0,
          state: found ? 'running' : 'stopped',
          pid: found?.pid,
          startedAt: found && new Date(found.startedAt),
        };
      });
    },
  };
}
