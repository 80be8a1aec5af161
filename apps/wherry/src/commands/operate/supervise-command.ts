import { mkdirSync } from 'node:fs';
import process from 'node:process';
import { bool, CliError, type CommandSpec, duration, string } from '@wherry/command-line';
import { livenessTimeoutMs } from '../../daemons/supervisor/liveness-monitor.ts';
import { hasCluster } from '../../host/find-clusters.ts';
import { clusterPaths } from '../../host/paths.ts';
import { daemonEnvironment, supervisorCommandLine } from '../../host/processes/processes.ts';
import { noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { noHostCluster } from '../needs/refusals.ts';

export const superviseCommand: CommandSpec = defineClusterCommand({
  name: 'supervise',
  summary: 'Run the daemons of this host and restart them when they fail, on hosts without systemd',
  usage: '[flags]',
  description: `Run the daemons that "wherry init" or "wherry join" set up on this host, and restart them when they fail.

On hosts without systemd, "wherry init" and "wherry join" start the supervisor in the background. Have the host's own
init system start it after a reboot. It exits after "wherry reset". "wherry up" starts a supervisor on every host.

A daemon that has ended is restarted after 1 s. This delay doubles with every further failure, up to 60 s, and is reset
once the daemon has run for two minutes. A daemon that hangs is killed and restarted too. SIGTERM stops the supervisor and all daemons, in reverse start order. If the
supervisor is killed, the daemons keep running, and the next supervisor takes them over. The supervisor also runs
"wherry maintain".`,
  flags: {
    home: string('Directory of the cluster, if "init" or "join" was run with --home'),
    'liveness-timeout': duration(
      'Time without an answer on /livez after which a daemon is killed and restarted; the time starts when the daemon has opened its port',
      livenessTimeoutMs,
    ),
    'only-hanging': bool('Alias of --exit-when-empty', false, { hidden: true }),
    'network-of': string('Only restore the rules of this machine for a named cluster', '', { hidden: true }),
    'exit-when-empty': bool('Exit if there are no daemons to run at the start', false, { hidden: true }),
  },
  needs: ({ flags }) => [flags.home === '' ? 'root' : 'host-files'],
  checkArguments: noArguments,
  run: async (invocation) => {
    const { flags, err } = invocation;
    const paths = clusterPaths(flags.home || undefined);
    const exitsWhenEmpty = flags['exit-when-empty'] || flags['only-hanging'];
    // A missing permission must fail here, because the supervisor would report it with a stack trace.
    mkdirSync(paths.run, { recursive: true });
    // An init system may start the supervisor before the host has joined.
    if (!hasCluster(paths) && !exitsWhenEmpty && flags['network-of'] === '') {
      const { message } = noHostCluster(invocation, paths, (name) => ['up', '--name', name]);
      err(`Waiting for daemons to run, because ${message}\nPress Ctrl+C to stop.\n`);
    }
    const command = supervisorCommandLine(
      paths,
      `--liveness-timeout-ms=${flags['liveness-timeout']}`,
      ...(exitsWhenEmpty ? ['--exit-when-empty'] : []),
      ...(flags['network-of'] === '' ? [] : [`--network-of=${flags['network-of']}`]),
    );
    if (process.execve === undefined) throw new CliError('wherry supervise needs Linux');
    // The supervisor replaces this process, so the memory of the command line is released.
    process.execve(process.execPath, command, { ...process.env, ...daemonEnvironment(command) });
  },
});
