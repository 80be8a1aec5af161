import { bool, CliError, int, UsageError } from '@wherry/command-line';
import { defineClusterCommand } from '../needs/define.ts';
import { openBrowser, startDashboard } from './start-dashboard.ts';

export const dashboardCommand = defineClusterCommand({
  name: 'dashboard',
  summary: 'Open the dashboard of the cluster in a web browser',
  usage: '[flags]',
  description: `Serve a web page that shows the cluster, and open it in the browser.

The page uses the credentials in your kubeconfig. It is served only on this host, and its address contains a secret that
works once. The command then prints an address for the next browser. The page is available until you stop the command.`,
  examples: `# Open the dashboard
wherry dashboard

# Open the dashboard of another cluster, and print the address only
wherry dashboard --context=production --no-browser`,
  flags: {
    port: int('The port on which to serve the page. Set to 0 to pick a random port.', 0, { short: 'p' }),
    'no-browser': bool('Print the address, and do not open it in a browser'),
  },
  needs: ['api'],
  checkArguments: ({ args, flags }) => {
    if (args.length > 0) throw new UsageError(`accepts no arguments, received ${args.length}`);
    if (flags.port < 0 || flags.port > 65_535) throw new CliError(`--port must be from 0 to 65535, not ${flags.port}`);
  },
  run: async ({ flags, session, io, out }) => {
    const { config, clusterName } = await session.settings();
    const dashboard = await startDashboard(config, {
      port: flags.port,
      namespace: await session.namespace(),
      clusterName,
      signal: io.signal,
      onNextAddress: (address) => out(`A browser has opened the dashboard. For another one, use ${address}\n`),
    });
    out(`The dashboard is at ${dashboard.address}\nPress Ctrl+C to stop it.\n`);
    if (!flags['no-browser']) openBrowser(dashboard.address, io.env);
    await dashboard.ended;
  },
});
