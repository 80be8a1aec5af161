import type { Plugin, PodRejection } from '../framework/plugin.ts';

const rejection: PodRejection = {
  unresolvable: false,
  reasons: ["node(s) didn't have free ports for the requested pod ports"],
};

export const nodePorts: Plugin = {
  name: 'NodePorts',
  preFilter: (_cycle, info) => (info.hostPorts.length === 0 ? 'skip' : undefined),
  filter(_cycle, info, node) {
    return info.hostPorts.some((port) => node.hostPorts.conflicts(port)) ? rejection : undefined;
  },
  mayHelp(event, info) {
    if (event.type === 'pod-freed') {
      const wanted = new Set(info.hostPorts.map(({ port, protocol }) => `${protocol}/${port}`));
      return event.freed.hostPorts.some(({ port, protocol }) => wanted.has(`${protocol}/${port}`));
    }
    return event.type === 'node-added';
  },
};
