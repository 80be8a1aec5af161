import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { ignoreMissing } from '@wherry/basics';
import { type Cri, type CriProperties, readCriProperties } from '@wherry/grpc/cri';
import type { Logger } from '../../logger.ts';
import type { RuntimeOptions } from '../container-config.ts';
import type { ContainerRuntime, RuntimeInfo } from '../container-runtime.ts';
import type { ImageService } from '../image-service.ts';
import { connectObserved } from './cri-calls.ts';
import { CriImages } from './cri-images.ts';
import { type CriFeatures, CriRuntime } from './cri-runtime.ts';

/**
 * Connects to a runtime that implements the Container Runtime Interface. Logs are rotated until the signal is aborted.
 * @param podLogsDir the directory to which the runtime writes the logs of containers
 */
export async function openCri(
  options: RuntimeOptions & { readonly podLogsDir: string; readonly log: Logger },
  signal: AbortSignal,
): Promise<{ readonly runtime: ContainerRuntime; readonly imageService: ImageService }> {
  const cri = connectObserved(options);
  const readFeatures = () => featuresOf(cri, options);
  const features = await readFeatures().catch((error: unknown) => {
    cri[Symbol.dispose]();
    throw error;
  });
  signal.addEventListener('abort', () => cri[Symbol.dispose](), { once: true });
  const runtime = new CriRuntime(cri, { ...options, readFeatures }, features, signal);
  return { runtime, imageService: new CriImages(cri) };
}

async function featuresOf(cri: Cri, { sandboxImage }: RuntimeOptions): Promise<CriFeatures> {
  const properties = await readCriProperties(cri);
  const { name, version, containerd } = properties;
  const settings = containerd ?? properties.crio;
  const handlers = properties.handlers
    .map(({ name: handler, userNamespaces, recursiveReadOnly }) => ({
      name: handler,
      mapsUsers: userNamespaces,
      recursiveReadOnly,
    }))
    .sort((a, b) => a.name.localeCompare(b.name));
  const { mapsUsers = false, recursiveReadOnly = false } = handlers.find((handler) => handler.name === '') ?? {};
  const kernelAppArmor = await readFile('/sys/module/apparmor/parameters/enabled', 'utf8').catch(ignoreMissing);
  const info: RuntimeInfo = {
    name,
    version,
    handlers: handlers.filter((handler) => handler.name !== ''),
    mapsUsers,
    recursiveReadOnly,
    appArmor: kernelAppArmor?.trim() === 'Y' && containerd?.appArmor !== false,
    strictGroups: properties.supplementalGroupsPolicy,
    // containerd ignores CDI devices if it cannot apply them.
    cdi: containerd === undefined || (containerd.enablesCdi ?? !version.startsWith('1.')),
    // CRI-O reports its driver since 1.28. Its default is systemd.
    cgroupDriver: properties.cgroupDriver ?? (existsSync('/run/systemd/system') ? 'systemd' : 'cgroupfs'),
    sandboxImage: settings?.sandboxImage ?? sandboxImage,
    imageFsPath: properties.imageFsPath,
  };
  return {
    info,
    cniConfigFolder: settings?.cniConfigFolder,
    reportsSandboxImage: settings?.sandboxImage !== undefined,
    imageVolumes: imageVolumesOf(properties),
  };
}

/** CRI has no flag for this feature, and older versions ignore its fields. */
function imageVolumesOf({ name, version }: CriProperties): CriFeatures['imageVolumes'] {
  const isAtLeast = (wanted: string): boolean => version.localeCompare(wanted, 'en', { numeric: true }) >= 0;
  if (name === 'containerd') return { whole: isAtLeast('2.1'), subPaths: isAtLeast('2.2') };
  if (name === 'cri-o') return { whole: isAtLeast('1.31'), subPaths: isAtLeast('1.33') };
  const hasVersion = isAtLeast('0');
  return { whole: hasVersion, subPaths: hasVersion };
}
