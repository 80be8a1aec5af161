import type { LifecycleHandler } from '@wherry/api';
import { Prober } from '@wherry/kubelet/container-core';
import type { ProbeResults } from '@wherry/kubelet/pod-core';
import { fromBytes, Pipe, toBytes, type Output, type Spawned } from '@wherry/shell';
import { findServer, startsServer } from '../images/command.ts';
import { ImageServer } from '../images/server.ts';
import { serveStandIn } from '../images/stand-in.ts';
import { isMeantToEnd, type ContainerBehaviour } from '../runtime/behaviour.ts';
import { notSimulated, type ContainerProgram, type LogLine } from '../runtime/pod-runtime.ts';
import type { SimulatedContainer } from '../runtime/simulated-container.ts';
import { ContainerLog } from './container-log.ts';
import type { ContainerMachine } from './container-machine.ts';
import { alwaysSucceeds, runHandler } from './handlers.ts';

const maxHookSeconds = 600;
const programBytes = 512 << 10;
const waitsForProgram = { afterMs: Number.MAX_SAFE_INTEGER };

/**
 * One run of a container: its first process, hooks and probes.
 *
 * If the process needs something that is not simulated, it ends there, and the container becomes a placeholder. A
 * placeholder behaves as every container does without the option `programs`. With `hasStandIns`, it also
 * answers on its declared ports.
 */
export class ContainerRun implements ContainerProgram {
  readonly machine: ContainerMachine;
  /** The input of the first process, if the container has `stdin`. */
  readonly stdin: Pipe | undefined;
  /** The clients that are attached. */
  attached: readonly Readonly<Record<LogLine['stream'], { write(bytes: string): Promise<void> }>>[] = [];
  isPlaceholder = false;
  readonly #run: SimulatedContainer;
  readonly #log: ContainerLog;
  readonly #ended = new AbortController();
  #process: Spawned | undefined;
  #prober: Prober | undefined;
  #exit: ContainerBehaviour['exit'];

  constructor(run: SimulatedContainer, machine: ContainerMachine) {
    this.#run = run;
    this.machine = machine;
    this.#log = new ContainerLog(machine.parts.shared.clock);
    this.stdin = machine.container.stdin ? new Pipe() : undefined;
  }

  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  get log(): readonly LogLine[] {
    return this.#log.lines;
  }

  probe(): ProbeResults | undefined {
    this.#startProbes();
    if (this.isPlaceholder || (this.machine.plainServer && !this.#prober)) return undefined;
    return this.#prober?.verdict(this.#run.id) ?? {};
  }

  get behaviour(): ContainerBehaviour {
    const cpu = `${this.machine.cpu.millicores}m`;
    if (this.isPlaceholder) return this.#endsAsPlaceholder ? { cpu } : { cpu, exit: undefined };
    const memory = [...this.machine.cpu.loads].reduce((sum, load) => sum + load.memoryBytes, 0);
    // The program itself needs memory too, so a load of exactly the limit is too much.
    return { cpu, ...(memory > 0 && { memory: memory + programBytes }), exit: this.#exit, stop: waitsForProgram };
  }

  start(): void {
    const { container, setup } = this.machine;
    const { command, image, startError } = setup;
    if (startError) return this.failToStart(startError);
    // The arguments of an unknown image may be meant for its entrypoint.
    const needsEntrypoint = command[0]?.startsWith('-') && !container.command && !image;
    if (command.length === 0 || needsEntrypoint) return this.#giveUp(`the image ${container.image}`);
    const isServing = this.#startPlainServer();
    if (!isServing) this.#startProcess();
  }

  failToStart(message: string): void {
    this.#end({ code: 128, reason: 'StartError', message });
  }

  keepReadinessOnly(): void {
    this.#prober?.keepReadinessOnly(this.#run.id);
  }

  async runHook(handler: LifecycleHandler): Promise<void> {
    if (this.#isOver) return;
    const { ok, message } = await runHandler(this.machine, 'hook', handler, maxHookSeconds, this.ended);
    if (!ok && !this.#isOver) throw new Error(message);
  }

  kill(): void {
    if (this.machine.hasEnded) return;
    this.#stopProbes();
    this.machine.end();
    this.stdin?.close();
    this.#log.flush();
    this.#ended.abort('the container has ended');
  }

  /** Sends the stop signal, unless an annotation or a function decides how the container stops. */
  stop(): void {
    if (this.#isOver || this.#configured.stop) return;
    if (this.#process) this.#process.kill('TERM');
    else this.#onExit(0);
  }

  /** Most pods only run the server of their image, and need neither processes nor files for that. */
  #startPlainServer(): boolean {
    const { machine } = this;
    const settings = findServer(machine, machine.setup.command);
    if (typeof settings === 'string' || machine.container.tty || machine.container.lifecycle?.postStart) return false;
    const print = (bytes: string): Promise<void> => this.#write('Stdout', bytes);
    const server = new ImageServer(settings, { env: machine.setup.env, print }, machine, (error) => this.#fail(error));
    if (server.listen() !== undefined) return false;
    const startProcess = (): void => {
      this.#startProcess();
      this.#startProbes();
    };
    machine.plainServer = { server, startProcess };
    return true;
  }

  #startProcess(): void {
    const { container } = this.machine;
    const { command } = this.machine.setup;
    const stdout = this.#output('Stdout');
    const stderr = this.#output('Stderr');
    const onNotSimulated = (what: string, kind: string): void => {
      if (kind === 'command' && !this.stdin) return this.#giveUp(what);
      const line = toBytes(`${this.machine.notice(what)}${container.tty ? '\r' : ''}\n`);
      this.#inBackground(this.#write(container.tty ? 'Stdout' : 'Stderr', line));
    };
    const process = this.machine.spawn({
      command,
      stdin: this.stdin,
      stdout,
      stderr,
      tty: container.tty,
      isInit: true,
      onNotSimulated,
    });
    if (typeof process === 'string') {
      const message = `failed to create task for container: OCI runtime create failed: ${process}`;
      return this.#end({ code: process.endsWith('denied') ? 126 : 127, reason: 'StartError', message });
    }
    this.#process = process;
    this.#inBackground(process.exited.then((code) => this.#onExit(code)));
  }

  get #configured(): ContainerBehaviour {
    return this.machine.parts.host.configured(this.machine.container);
  }

  #startProbes(): void {
    const { machine } = this;
    const { container, parts } = machine;
    const probes = [container.startupProbe, container.livenessProbe, container.readinessProbe];
    if (this.#isOver || this.#prober || probes.every((probe) => !probe || alwaysSucceeds(machine, probe))) return;
    this.#prober = new Prober(
      (_, probe) => runHandler(machine, 'probe', probe, probe.timeoutSeconds ?? 1, this.ended),
      {
        changed: () => parts.host.wake(),
        warn: (_, reason, message) => machine.warn(reason, message),
      },
      parts.shared.clock,
    );
    const { pod } = parts;
    const reported = pod.status?.containerStatuses?.find((one) => one.containerID === this.#run.qualifiedId);
    this.#prober.ensure({ pod, container, instance: this.#run, ip: '' }, parts.shared.clock.epochMs(), reported);
  }

  get #isOver(): boolean {
    return this.isPlaceholder || this.machine.hasEnded;
  }

  #onExit(code: number): void {
    if (this.#isOver) return;
    const { container } = this.machine;
    this.#log.flush();
    if (this.#configured.exit !== undefined) return this.#becomePlaceholder();
    const written = this.machine.written(toBytes(container.terminationMessagePath ?? '')).slice(0, 4_096);
    const usesLog = written === '' && code !== 0 && container.terminationMessagePolicy === 'FallbackToLogsOnError';
    const lastLines = this.log.slice(-80).map(({ bytes }) => bytes);
    this.#end({ code, message: fromBytes(usesLog ? lastLines.join('').slice(-2_048) : written) });
  }

  #end(exit: NonNullable<ContainerBehaviour['exit']>): void {
    const { shared, host } = this.machine.parts;
    const afterMs = exit.reason === 'StartError' ? 0 : shared.clock.epochMs() - this.#run.startedAtMs;
    this.#exit = { ...exit, afterMs };
    this.kill();
    host.wake();
  }

  /** Reports something that is not simulated, and turns the container into a placeholder. */
  #giveUp(what: string): void {
    if (this.#isOver) return;
    const { exit, log, listen } = this.#configured;
    // An annotation that describes the program shows that the user knows about the simulation.
    const message = (exit ?? log ?? listen) ? notSimulated(what) : this.machine.notice(what, this.#consequence);
    this.#log.flush();
    this.#log.write('Stdout', toBytes(`${message}\n`));
    this.#becomePlaceholder();
    if (!this.#hasStandIn) return;
    serveStandIn(this.machine, notSimulated(fromBytes(what)), this.ended, (error) => this.#logFailure(error));
  }

  /** With `hasStandIns`, a program that may be a server ends only in a Job or as an init container. */
  get #endsAsPlaceholder(): boolean {
    const { container, parts, setup } = this.machine;
    const mayBeServer = setup.image === undefined || startsServer(setup.image, setup.command);
    const followsRestartPolicy = !(parts.shared.preset.hasStandIns && mayBeServer);
    return isMeantToEnd(parts.pod, container, followsRestartPolicy);
  }

  get #hasStandIn(): boolean {
    const { container, parts } = this.machine;
    return parts.shared.preset.hasStandIns && !this.#endsAsPlaceholder && Boolean(container.ports?.length);
  }

  get #consequence(): string {
    if (this.#endsAsPlaceholder) return 'The container counts as successful, but has not done its work.';
    if (this.#hasStandIn) return 'The container counts as healthy, and a stand-in answers on its declared TCP ports.';
    return 'The container counts as healthy, but does nothing.';
  }

  #becomePlaceholder(): void {
    const hasRun = this.machine.hasProcesses || this.machine.plainServer !== undefined;
    this.isPlaceholder = true;
    this.#stopProbes();
    this.machine.killAll();
    if (hasRun) this.machine.parts.host.wake();
  }

  #stopProbes(): void {
    this.#prober?.keepOnly(this.machine.parts.pod.metadata.uid ?? '', new Set());
  }

  #output(stream: LogLine['stream']): Output {
    return { write: (bytes) => this.#write(stream, this.machine.withNote(bytes)) };
  }

  async #write(stream: LogLine['stream'], bytes: string): Promise<void> {
    this.#log.write(stream, bytes);
    for (const client of this.attached) await client[stream].write(bytes);
  }

  #inBackground(work: Promise<unknown>): void {
    work.catch((error: unknown) => this.#fail(error));
  }

  /** An error of the simulation ends only this container. */
  #fail(error: unknown): void {
    if (this.#isOver) return;
    this.#logFailure(error);
    this.#end({ code: 255, message: `the simulation has failed: ${(error as Error).message}` });
  }

  #logFailure(error: unknown): void {
    this.machine.parts.shared.log.error({ container: this.#run.name, err: error }, 'simulated program failed');
  }
}
