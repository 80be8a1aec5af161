// The commands that run on the host that reboots.
import { ConnectionLostError, HostError, UnreachableError } from '../host-messages.ts';
import { runOnHost, type SshTarget } from '../ssh.ts';

/** A host that shuts down or boots can accept a connection, and then never answer. */
const timeoutMs = 60_000;

export interface BootState {
  readonly bootId: string;
  readonly hasSystemd: boolean;
  /** Whether the updates of the host ask for a reboot. It is undefined if that is unknown, or was not asked. */
  readonly isRequired: boolean | undefined;
}

/** needs-restarting exits with 1 both for a required reboot and for an error, so its text decides. */
const requirementCommands = [
  'has() { command -v "$1" > /dev/null; }',
  'explain() { case $1 in *"Reboot is required"*) echo yes ;; *) printf "%s\\n" "needs-restarting has failed: $1" >&2; exit 1 ;; esac; }',
  'ask() { if text=$(LC_ALL=C "$@" -r 2>&1); then echo no; else explain "$text"; fi; }',
  'if test -e /run/reboot-required; then echo yes',
  'elif has needs-restarting; then ask needs-restarting',
  'elif has dpkg; then echo no',
  'elif has dnf; then ask dnf needs-restarting',
  'fi',
];
const bootIdCommand = 'cat /proc/sys/kernel/random/boot_id';

export async function readBootState(host: SshTarget, withRequirement: boolean): Promise<BootState> {
  const commands = [bootIdCommand, 'if test -d /run/systemd/system; then echo yes; else echo no; fi'];
  const output = await runOnHost(host, withRequirement ? [...commands, ...requirementCommands] : commands);
  const [bootId = '', systemd, required] = output.split('\n');
  return { bootId, hasSystemd: systemd === 'yes', isRequired: required ? required === 'yes' : undefined };
}

export async function readBootId(host: SshTarget): Promise<string> {
  return (await runOnHost(host, [bootIdCommand], { timeoutMs })).trim();
}

/** Asks for a reboot through logind, so that the kubelet can stop the remaining pods. Only a new boot ID proves it. */
export async function startReboot(host: SshTarget): Promise<void> {
  try {
    await runOnHost(host, ['LC_ALL=C systemctl reboot']);
  } catch (error) {
    // The shutdown can end the connection, and an interrupted run can have started it.
    const isGone = error instanceof ConnectionLostError || error instanceof UnreachableError;
    if (!isGone && !(error instanceof HostError && /in progress/.test(error.text))) throw error;
  }
}
