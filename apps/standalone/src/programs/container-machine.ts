import type { Container } from '@wherry/api';
import { quantityMilliValue } from '@wherry/apimachinery';
import { allContainers } from '@wherry/kubelet/pod-core';
import {
  commandNames,
  fromBytes,
  isWithin,
  Machine,
  resolvePath,
  Space,
  toBytes,
  type FileSystem,
  type Spawned,
  type SpawnOptions,
  type System,
  type Volume,
} from '@wherry/shell';
import { programsOf } from '../images/command.ts';
import type { ServerHost } from '../images/server-host.ts';
import type { ImageServer } from '../images/server.ts';
import { notSimulated } from '../runtime/pod-runtime.ts';
import type { ContainerSetup, PodParts } from './container-setup.ts';
import { CpuUsage } from './cpu-usage.ts';
import { readKernelFile } from './fields/kernel-files.ts';

const maxMemoryBytes = 32 << 20;
/** Further events of this kind would use up the share of the pod, and hide more important ones. */
const maxNotices = 4;
const limitError = /^[a-z/][^\n]*: (out of memory|No space left on device)\r?\n$/;
const missingFileError = /[ '](\/(?:app|s?bin|etc|lib|opt|srv|usr|var)\b[^\s':]*)'?: No such file or directory\r?\n$/;
/** Real images have more files in these folders. */
const systemFolder = /^\/(dev|etc|lib|lib64|run|usr(\/(lib|local|share))?|var(\/(cache|lib|log))?)$/;
/** Only the kubelet puts files here, so a missing token is missing on a real node too. */
const secretsFolder = '/var/run/secrets';

/** The processes, the files and the CPU of a running container. Nothing is created before it is needed. */
export class ContainerMachine implements ServerHost {
  readonly parts: PodParts;
  readonly container: Container;
  readonly setup: ContainerSetup;
  readonly cpu: CpuUsage;
  /** A server that runs without a process. Its process starts before any other, so that it is number 1. */
  plainServer: { readonly server: ImageServer; startProcess(): void } | undefined;
  readonly #ownVolumes: Volume[] = [];
  readonly #notices: string[] = [];
  #machine: Machine | undefined;
  #files: FileSystem | undefined;
  #hasEnded = false;

  constructor(parts: PodParts, container: Container, setup: ContainerSetup) {
    this.parts = parts;
    this.container = container;
    this.setup = setup;
    this.cpu = new CpuUsage(parts.shared.clock);
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  get hasProcesses(): boolean {
    return this.#machine !== undefined;
  }

  get image(): ServerHost['image'] {
    return this.setup.image;
  }

  get mountPaths(): string[] {
    return this.container.volumeMounts?.map(({ mountPath }) => resolvePath('/', mountPath)) ?? [];
  }

  get files(): FileSystem {
    this.#files ??= this.setup.createFiles(() => {
      const volume = this.parts.shared.volumes.createTemporary();
      this.#ownVolumes.push(volume);
      return volume;
    });
    return this.#files;
  }

  /** The size of the files outside the volumes. */
  get rootfsBytes(): number {
    return this.#files?.locate('/').volume.dataBytes ?? 0;
  }

  /** The limits can change while the container runs. */
  get #currentSpec(): Container {
    return allContainers(this.parts.pod).find(({ name }) => name === this.container.name) ?? this.container;
  }

  /** Returns the processes of the container. A plain server gets its process now. */
  ensureProcesses(): Machine {
    if (this.#machine !== undefined) return this.#machine;
    const machine = this.#createMachine();
    this.#machine = machine;
    this.plainServer?.startProcess();
    return machine;
  }

  work(cpuMs: number): number {
    const { resources } = this.#currentSpec;
    const limitCores = quantityMilliValue(resources?.limits?.['cpu'] ?? '1') / 1_000;
    return this.cpu.work(cpuMs, limitCores || 1);
  }

  /** Starts a process. @returns the runtime's message if it cannot start */
  spawn(options: Omit<SpawnOptions, 'env' | 'cwd' | 'step'>): Spawned | string {
    if (this.#hasEnded) return 'container is not running';
    const { env: plain, cwd } = this.setup;
    const env = options.tty ? new Map([['TERM', 'xterm'], ...plain]) : plain;
    const step = this.parts.shared.processor.createStep((isBusy) => {
      this.cpu.busyScripts += isBusy ? 1 : -1;
    });
    const started = this.ensureProcesses().spawn({ ...options, env, cwd, step });
    if (typeof started !== 'string') return started;
    return fromBytes(`unable to start container process: exec: "${options.command[0] ?? ''}": ${started}`);
  }

  /** Records an event about something that is not simulated. @returns its message */
  notice(what: string, consequence?: string): string {
    const message = notSimulated(fromBytes(what.slice(0, 200)), consequence);
    if (this.#notices.length >= maxNotices || this.#notices.includes(message)) return message;
    this.#notices.push(message);
    this.warn('NotSimulated', message);
    return message;
  }

  /** Returns the output of a program. An error that a real container might not have gets a note. */
  withNote(output: string): string {
    const isOwnLimit = limitError.test(output) && !this.parts.volumes.hasFullVolume;
    const what = isOwnLimit ? 'files, scripts or variables of this size' : this.#lackingFiles(output);
    if (what === undefined) return output;
    const newline = output.endsWith('\r\n') ? '\r\n' : '\n';
    return output + toBytes(this.notice(what)) + newline;
  }

  warn(reason: string, message: string): void {
    this.parts.host.record({ container: this.container.name, type: 'Warning', reason, message });
  }

  /** Returns the content of a file that a program has written. */
  written(path: string): string {
    return this.#files?.stat(path)?.data ?? '';
  }

  /** Kills all processes. Others can be started afterwards. */
  killAll(): void {
    this.#machine?.killAll();
    this.plainServer?.server.close();
    this.#machine = undefined;
    this.plainServer = undefined;
  }

  end(): void {
    this.#hasEnded = true;
    this.killAll();
    for (const volume of this.#ownVolumes.splice(0)) volume.clear();
  }

  /** Returns the subject of a note, if the output reports a missing file that the real image may have. */
  #lackingFiles(output: string): string | undefined {
    if (this.image?.commands !== undefined) return undefined;
    const [, path] = missingFileError.exec(output) ?? [];
    const isInImage = path !== undefined && ![secretsFolder, ...this.mountPaths].some((one) => isWithin(path, one));
    return isInImage ? `most files of the image ${this.container.image}` : undefined;
  }

  /** Charts often load scripts from their own image. */
  #mayHaveScript(path: string): boolean {
    if (!this.parts.shared.preset.hasSystemFiles || this.image !== undefined || !path.startsWith('/')) return false;
    return !this.mountPaths.some((one) => isWithin(path, one)) && this.files.stat(path) === undefined;
  }

  #noteForFolder(path: string): string | undefined {
    const isIncomplete = path === '/' ? this.image?.rootFolders === undefined : systemFolder.test(path);
    if (!isIncomplete || this.files.locate(path).path !== '/') return undefined;
    return toBytes(notSimulated(`the other files that the image ${this.container.image} may have in ${path}`));
  }

  #createMachine(): Machine {
    const { shared, sandbox } = this.parts;
    const { image, hostname, user } = this.setup;
    const hidesCommands = shared.preset.hasSystemFiles && this.mountPaths.includes('/bin');
    const system: System = {
      hostname,
      clock: shared.clock,
      files: this.files,
      network: shared.network.viewFrom(sandbox),
      memory: new Space(maxMemoryBytes, shared.memory),
      programs: programsOf(this, this.plainServer?.server),
      withoutExtras: !shared.preset.hasShellExtras,
      hasCommand(name) {
        if (hidesCommands && (image?.commands ?? commandNames).includes(name)) return false;
        if (image?.without?.includes(name)) return false;
        return image?.commands?.includes(name) ?? true;
      },
      mayHaveScript: (path) => this.#mayHaveScript(path),
      noteForFolder: (path) => (shared.preset.hasSystemFiles ? this.#noteForFolder(path) : undefined),
      readKernelFile: (path) =>
        shared.preset.hasSystemFiles ? readKernelFile(path, this.parts.pod, this.#currentSpec, user) : undefined,
    };
    return new Machine(system, this.parts.neighbourOf(this.container));
  }
}
