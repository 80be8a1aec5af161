import { defineCommand } from '@wherry/command-line';
import { serverResources } from '../../resources/discovery.ts';
import { listObjects } from '../../resources/read-objects.ts';
import { requireResource } from '../../resources/select.ts';
import { fieldAt } from '../../resources/unstructured.ts';
import { dump } from './dump.ts';

export const clusterInfo = defineCommand({
  name: 'cluster-info',
  summary: 'Display cluster information',
  usage: '',
  flags: {},
  subcommands: [dump],
  run: async ({ session, io, out }) => {
    const { config } = await session.settings();
    const [server = ''] = config.servers;
    const color = (code: number, text: string): string => (io.stdout.isTTY ? `\x1b[0;${code}m${text}\x1b[0m` : text);
    const services = requireResource(await serverResources(session), 'services');
    const found = await listObjects(session, services, {
      namespace: 'kube-system',
      selector: 'kubernetes.io/cluster-service=true',
    });
    out(`${color(32, 'Kubernetes control plane')} is running at ${color(33, server)}\n`);
    for (const service of found) {
      const { name = '', namespace = '', labels = {} } = service.metadata;
      const ports = fieldAt(service, 'spec', 'ports') as { name?: string; port: number }[] | undefined;
      const port = ports?.[0]?.name ? `:${ports[0].name}` : '';
      const url = `${server}/api/v1/namespaces/${namespace}/services/${name}${port}/proxy`;
      out(`${color(32, labels['kubernetes.io/name'] ?? name)} is running at ${color(33, url)}\n`);
    }
    out("\nTo further debug and diagnose cluster problems, use 'wherry cluster-info dump'.\n");
  },
});
