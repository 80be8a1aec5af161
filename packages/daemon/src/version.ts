import { buildInfo, describeBuild } from '@wherry/basics/build-info';
import { kubernetesVersion } from '@wherry/basics/kubernetes-version';

/** Content of /version. Major and minor version are those of the upstream release with the same API. */
export interface VersionInfo {
  readonly major: string;
  readonly minor: string;
  readonly emulationMajor: string;
  readonly emulationMinor: string;
  readonly minCompatibilityMajor: string;
  readonly minCompatibilityMinor: string;
  readonly gitVersion: string;
  readonly gitCommit: string;
  readonly gitTreeState: string;
  readonly buildDate: string;
  readonly goVersion: string;
  readonly compiler: string;
  readonly platform: string;
}

const architectures: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386' };

/** Version information without the commit, which `readVersionInfo` adds. */
export const versionInfo: VersionInfo = {
  major: kubernetesVersion.major,
  minor: kubernetesVersion.minor,
  emulationMajor: kubernetesVersion.major,
  emulationMinor: kubernetesVersion.minor,
  minCompatibilityMajor: kubernetesVersion.major,
  minCompatibilityMinor: kubernetesVersion.previousMinor,
  gitVersion: kubernetesVersion.gitVersion,
  gitCommit: '',
  gitTreeState: 'clean',
  buildDate: '1970-01-01T00:00:00Z',
  goVersion: `node${process.versions.node}`,
  compiler: 'node',
  platform: `${process.platform}/${architectures[process.arch] ?? process.arch}`,
};

/** Version information with the commit. In a checkout the first call runs git. */
export async function readVersionInfo(): Promise<VersionInfo> {
  const { gitCommit, gitTreeState, buildDate } = await buildInfo();
  return { ...versionInfo, gitCommit, gitTreeState, buildDate };
}

/** Returns the version of Wherry with its commit, for users. In a checkout the first call runs git. */
export async function wherryVersion(): Promise<string> {
  return describeBuild(await buildInfo());
}
