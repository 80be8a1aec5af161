import { buildInfo, describeBuild } from '@wherry/basics/build-info';
import { kubernetesVersion } from '@wherry/basics/kubernetes-version';
import { bool, CliError, defineCommand, string } from '@wherry/command-line';
import { toJson } from '../../json.ts';
import { toYaml } from '../../printing/yaml.ts';

/** Kubernetes version whose kubectl these commands correspond to. */
const clientVersion = {
  major: kubernetesVersion.major,
  minor: kubernetesVersion.minor,
  gitVersion: kubernetesVersion.gitVersion,
};

export const version = defineCommand({
  name: 'version',
  summary: 'Print the client and server version information',
  usage: '[--client]',
  flags: {
    client: bool('If true, shows client version only (no server required).'),
    output: string("One of 'yaml' or 'json'.", '', { short: 'o' }),
  },
  run: async (invocation) => {
    const { flags, session, out } = invocation;
    if (!['', 'yaml', 'json'].includes(flags.output)) throw new CliError("--output must be 'yaml' or 'json'");
    let serverVersion: { gitVersion: string } | undefined;
    let failure: unknown;
    if (!flags.client) {
      try {
        serverVersion = await session.request<{ gitVersion: string }>({ method: 'GET', path: '/version' });
      } catch (error) {
        failure = error;
      }
    }
    const build = await buildInfo();
    const { version: wherryVersion, ...sources } = build;
    const all = {
      clientVersion: {
        ...clientVersion,
        ...sources,
        nodeVersion: process.version,
        platform: `${process.platform}/${process.arch === 'x64' ? 'amd64' : process.arch}`,
      },
      wherryVersion,
      ...(serverVersion ? { serverVersion } : {}),
    };
    if (flags.output === 'json') out(JSON.stringify(JSON.parse(toJson(all)), null, 2) + '\n');
    else if (flags.output === 'yaml') out(toYaml(all));
    else {
      out(`Client Version: ${clientVersion.gitVersion}\nWherry Version: ${describeBuild(build)}\n`);
      if (serverVersion) out(`Server Version: ${serverVersion.gitVersion}\n`);
    }
    if (failure) throw failure;
  },
});
