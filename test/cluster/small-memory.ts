import { spawn } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../e2e/run.ts';

/** Only cgroup version 1 can give one controller a root of its own. */
export const canLimitMemory: boolean = existsSync('/sys/fs/cgroup/memory/memory.limit_in_bytes');

/** Arguments: name of the cgroup, limit in bytes, file for the process id. */
const create = `set -e
group=/sys/fs/cgroup/memory/$1
mkdir "$group"
echo 1 > "$group/memory.use_hierarchy"
echo "$2" > "$group/memory.limit_in_bytes"
echo 0 > "$group/cgroup.procs"
exec unshare --mount --cgroup sh -ec 'umount /sys/fs/cgroup/memory
mount -t cgroup -o memory cgroup /sys/fs/cgroup/memory
echo $$ > "$1"
exec sleep infinity' sh "$3"`;

/** Arguments: name of the cgroup, file with the process id, command. */
const enterScript = `echo 0 > "/sys/fs/cgroup/memory/$1/cgroup.procs"
pid=$(cat "$2")
shift 2
exec nsenter --target="$pid" --mount --cgroup "$@"`;

/**
 * The memory of a host that has less than this machine. The processes of the host see a cgroup with a limit as the
 * root, as in a container.
 */
export class SmallMemory {
  readonly #name: string;
  readonly #bytes: number;
  readonly #pidFile: string;

  /** @param name the cgroup of the host, with which it is removed */
  constructor(name: string, bytes: number, folder: string) {
    this.#name = name;
    this.#bytes = bytes;
    this.#pidFile = join(folder, 'memory.pid');
  }

  /** Prefix for commands on the host. */
  get enter(): string[] {
    return ['sh', '-ec', enterScript, 'sh', this.#name, this.#pidFile];
  }

  /** @param enter prefix for commands in the network of the host */
  async start(enter: readonly string[]): Promise<void> {
    rmSync(this.#pidFile, { force: true });
    const command = [...enter, 'sh', '-c', create, 'sh', this.#name, String(this.#bytes), this.#pidFile];
    const [program, ...args] = command as [string, ...string[]];
    spawn(program, args, { detached: true, stdio: ['ignore', 'ignore', 'inherit'], cwd: '/' }).unref();
    await eventually(`the host has ${this.#bytes} bytes of memory`, async () => existsSync(this.#pidFile));
  }
}
