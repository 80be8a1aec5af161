import { statSync } from 'node:fs';
import { ProgramError, runProgram } from '@wherry/basics';
import { findPlugin, type Network, type PluginConfiguration } from './configuration.ts';

/** The connection of one sandbox to a network. It has all that is needed to remove the connection. */
export interface Attachment {
  readonly network: Network;
  readonly pluginFolders: readonly string[];
  readonly containerId: string;
  /** The network namespace. Its path contains a process id, which another process can have later. */
  readonly netns: { readonly path: string; readonly inode: number };
  /** The value of CNI_ARGS. */
  readonly args: string;
  /** Values such as portMappings, for the plugins that declare the capability with that name. */
  readonly capabilities: Readonly<Record<string, unknown>>;
  /** The result of ADD; undefined until it has succeeded. */
  readonly result?: PluginResult | undefined;
}

export interface PluginResult {
  readonly ips?: readonly { readonly address: string }[];
}

const interfaceName = 'eth0';
const maxOutputBytes = 1 << 20;

/** Connects a sandbox. Each plugin gets the result of the one before. After an error, the attachment must be deleted. */
export async function addAttachment(
  attachment: Attachment,
  timeoutMs: number,
  before?: PluginResult,
): Promise<PluginResult> {
  let result = before;
  for (const plugin of attachment.network.plugins) {
    const output = await callFor('ADD', plugin, { ...attachment, result }, timeoutMs);
    try {
      result = JSON.parse(output) as PluginResult;
    } catch (error) {
      throw new Error(`plugin type="${plugin.type}" failed (add): its result is no JSON`, { cause: error });
    }
  }
  return result ?? {};
}

/** Calls all plugins in reverse order, also after an error, so that the address is released. Throws the first error. */
export async function deleteAttachment(attachment: Attachment, timeoutMs: number): Promise<void> {
  const result = isAtLeast(attachment.network, '0.4.0') ? attachment.result : undefined;
  await callAll(attachment.network.plugins.toReversed(), (plugin) =>
    callFor('DEL', plugin, { ...attachment, result }, timeoutMs),
  );
}

/** Throws if a plugin finds that the connection of a sandbox is no longer as it has made it. */
export async function checkAttachment(attachment: Attachment, timeoutMs: number): Promise<void> {
  const { network, result } = attachment;
  if (network.disableCheck || !isAtLeast(network, '0.4.0') || result === undefined) return;
  if (netnsPath(attachment) === '') return;
  for (const plugin of network.plugins) await callFor('CHECK', plugin, attachment, timeoutMs);
}

/** Makes the plugins release everything except that of these containers. No ADD or DEL may run meanwhile. */
export async function collectGarbage(
  target: Target,
  containerIds: readonly string[],
  timeoutMs: number,
): Promise<void> {
  const { network } = target;
  if (network.disableGC || !isAtLeast(network, '1.1.0')) return;
  const valid = containerIds.map((containerID) => ({ containerID, ifname: interfaceName }));
  // The first plugins with this command read the second name.
  const input = { 'cni.dev/valid-attachments': valid, 'cni.dev/attachments': valid };
  await callAll(network.plugins, (plugin) => call('GC', plugin, target, { input, timeoutMs }));
}

/** Throws if a plugin reports that it cannot connect sandboxes now. */
export async function checkStatus(target: Target, timeoutMs: number): Promise<void> {
  if (!isAtLeast(target.network, '1.1.0')) return;
  for (const plugin of target.network.plugins) await call('STATUS', plugin, target, { timeoutMs });
}

type Target = Pick<Attachment, 'network' | 'pluginFolders'>;
type Command = 'ADD' | 'DEL' | 'CHECK' | 'GC' | 'STATUS';

async function callAll(
  plugins: readonly PluginConfiguration[],
  callOne: (plugin: PluginConfiguration) => Promise<unknown>,
): Promise<void> {
  const errors: unknown[] = [];
  for (const plugin of plugins) await callOne(plugin).catch((error: unknown) => errors.push(error));
  if (errors.length > 0) throw errors[0];
}

function callFor(command: Command, plugin: PluginConfiguration, of: Attachment, timeoutMs: number): Promise<string> {
  const wanted = Object.entries(of.capabilities).filter(([name]) => plugin.capabilities?.[name] === true);
  const input = { prevResult: of.result, runtimeConfig: wanted.length > 0 ? Object.fromEntries(wanted) : undefined };
  const env = {
    CNI_CONTAINERID: of.containerId,
    CNI_NETNS: netnsPath(of),
    CNI_IFNAME: interfaceName,
    CNI_ARGS: of.args,
  };
  return call(command, plugin, of, { input, env, timeoutMs });
}

/** @throws {Error} with the message of libcni */
async function call(
  command: Command,
  plugin: PluginConfiguration,
  { network: { name, cniVersion }, pluginFolders }: Target,
  { input, env, timeoutMs }: { input?: object; env?: object; timeoutMs: number },
): Promise<string> {
  try {
    return await runProgram(findPlugin(plugin.type, pluginFolders), [], {
      input: JSON.stringify({ ...plugin, name, cniVersion, ...input }),
      env: { ...env, CNI_COMMAND: command, CNI_PATH: pluginFolders.join(':') },
      timeoutMs,
      maxOutputBytes,
    });
  } catch (error) {
    const verb = command === 'DEL' ? 'delete' : command.toLowerCase();
    throw new Error(`plugin type="${plugin.type}" failed (${verb}): ${reasonOf(error as Error)}`, { cause: error });
  }
}

/** A plugin that fails prints an object with its message. */
function reasonOf(error: Error): string {
  if (!(error instanceof ProgramError)) return error.message;
  try {
    const { msg, details } = JSON.parse(error.output) as { msg?: string; details?: string };
    return [msg, details].filter(Boolean).join('; ') || error.detail;
  } catch {
    return error.detail;
  }
}

/** Returns '' if the namespace is gone, so that no plugin changes that of another process. */
function netnsPath({ netns: { path, inode } }: Attachment): string {
  return statSync(path, { throwIfNoEntry: false })?.ino === inode ? path : '';
}

function isAtLeast({ cniVersion }: Network, version: string): boolean {
  return cniVersion >= version;
}
