/** The values of a command's flags, by name. */
type GivenFlags = Readonly<Record<string, unknown>>;

interface Explanation {
  readonly problem: string;
  readonly remedy?: string | undefined;
}

/** The four forms in which Node reports a failed system call. Each pattern has the examples that it matches. */
const forms: readonly { pattern: RegExp; explain(parts: readonly string[], flags: GivenFlags): Explanation }[] = [
  {
    // ENOENT: no such file or directory, rename 'a' -> 'b'
    // ENOSPC: no space left on device, write
    pattern: /\b(E[A-Z]+): ([a-z/ -]{1,60}), ([a-z]+)\b(?: '(.{0,4096}?)'(?: -> '(.{0,4096}?)')?(?![\w/]))?/g,
    explain: explainFileError,
  },
  {
    // listen EADDRINUSE: address already in use 127.0.0.1:80
    pattern: /\b(?:listen|bind) (E[A-Z]+)(?:: ([a-z -]{1,60}?))? ([\da-f.:]{1,45}):(\d+)/g,
    explain: explainPortError,
  },
  {
    // connect ECONNREFUSED 127.0.0.1:6443
    // getaddrinfo ENOTFOUND example.com
    // read ECONNRESET
    pattern: /\b(connect|getaddrinfo|read|write) (E[A-Z_]{3,})\b(?: ([\w.:/-]{0,4096}[\w/])(?: - Local \(\S+\))?)?/g,
    explain: explainConnectionError,
  },
  {
    // spawn ssh ENOENT
    pattern: /\bspawn(?:Sync)? (\S{1,4096}) (E[A-Z]+)\b/g,
    explain: explainProgramError,
  },
];

/**
 * Replaces the messages of Node's system errors in a text with sentences. It works on text, because such a message is
 * usually quoted by another error, or comes from another process.
 *
 * A message at the end of the text gets a remedy. Elsewhere, the text is expected to go on with a better one.
 *
 * @param flags the flags of the command, of which the remedy names the one that chose a port
 * @example
 * describeSystemErrors('listen EADDRINUSE: address already in use 127.0.0.1:80', { port: 80 });
 * // the port 80 is in use. Choose another one with --port
 */
export function describeSystemErrors(text: string, flags: GivenFlags = {}): string {
  let result = text;
  for (const { pattern, explain } of forms) {
    const end = result.trimEnd().length;
    result = result.replace(pattern, (message: string, ...rest: unknown[]) => {
      // The groups of the pattern are followed by the position of the match and the whole text.
      const { problem, remedy } = explain(rest.slice(0, -2) as string[], flags);
      const isLast = (rest.at(-2) as number) + message.length >= end;
      return remedy !== undefined && isLast ? `${problem}. ${remedy}` : problem;
    });
  }
  return result;
}

const verbsOfCalls: Readonly<Record<string, string>> = {
  open: 'open',
  read: 'read',
  scandir: 'read',
  opendir: 'read',
  write: 'write',
  rename: 'write',
  copyfile: 'write',
  fsync: 'write',
  mkdir: 'create',
  mkdtemp: 'create',
  link: 'create',
  symlink: 'create',
  unlink: 'remove',
  rmdir: 'remove',
  chmod: 'change',
  chown: 'change',
};

const checkPath = 'Check the path';
const checkPermissions = 'Choose a path that your user may access, or run the command as its owner';
const freeSpace = 'Free some space on that disk, and run the command again';
const checkDisk = 'Check its mount options, and look for errors of the disk with "sudo dmesg"';
const fileRemedies: Readonly<Record<string, string>> = {
  ENOENT: checkPath,
  ENOTDIR: checkPath,
  ENAMETOOLONG: checkPath,
  ELOOP: checkPath,
  EISDIR: 'Name a file instead',
  EEXIST: 'Move it away, or choose another path',
  ENOTEMPTY: 'Move it away, or choose another path',
  EACCES: checkPermissions,
  EPERM: checkPermissions,
  ENOSPC: freeSpace,
  EDQUOT: freeSpace,
  EROFS: checkDisk,
  EIO: checkDisk,
  EBUSY: 'Unmount it, or stop the program that uses it',
  EMFILE: 'Raise the limit with "ulimit -n"',
};

function explainFileError([code = '', reason = '', call = '', path, destination]: readonly string[]): Explanation {
  const action = `${verbsOfCalls[call] ?? 'access'} ${destination ?? path ?? 'a file'}`;
  return {
    problem: `cannot ${action}: ${code === 'EISDIR' ? 'it is a directory' : reason}`,
    remedy: fileRemedies[code],
  };
}

function explainPortError([code = '', reason, address, port]: readonly string[], flags: GivenFlags): Explanation {
  const flag = Object.keys(flags).find((name) => name.endsWith('port') && flags[name] === Number(port));
  const chooseAnother = flag === undefined ? undefined : `Choose another one with --${flag}`;
  if (code === 'EADDRINUSE') {
    const remedy = chooseAnother ?? `Find the program that uses it with: sudo ss -ltnup 'sport = :${port}'`;
    return { problem: `the port ${port} is in use`, remedy };
  }
  if (code === 'EACCES') return { problem: `only root may open the port ${port}`, remedy: chooseAnother };
  const problem = `cannot open the port ${port} on ${address}: ${reason ?? `error ${code}`}`;
  return { problem, remedy: 'Check that this host has that address' };
}

const connectionReasons: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset by peer',
  EPIPE: 'the other side has closed the connection',
  ETIMEDOUT: 'connection timed out',
  EHOSTUNREACH: 'no route to host',
  ENETUNREACH: 'network is unreachable',
  EADDRNOTAVAIL: 'this host has no address for the connection',
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  EPERM: 'operation not permitted',
  ENOTFOUND: 'no such host',
  EAI_AGAIN: 'no DNS server answers',
};

function explainConnectionError([call, code = '', address]: readonly string[]): Explanation {
  const reason = connectionReasons[code] ?? `error ${code}`;
  if (call === 'getaddrinfo')
    return { problem: `cannot resolve ${address}: ${reason}`, remedy: 'Check the name, and the DNS of this host' };
  // After `read` and `write`, the next word belongs to the surrounding text.
  if (call !== 'connect') return { problem: address === undefined ? reason : `${reason} ${address}` };
  const isForbiddenSocket = code === 'EACCES' && address?.startsWith('/') === true;
  const remedy = isForbiddenSocket ? 'Join the group that owns this socket, or use sudo' : undefined;
  return { problem: `cannot connect to ${address ?? 'the server'}: ${reason}`, remedy };
}

function explainProgramError([program, code = '']: readonly string[]): Explanation {
  if (code === 'ENOENT')
    return { problem: `the program ${program} was not found`, remedy: 'Install it, or add its directory to the PATH' };
  return {
    problem: `cannot run ${program}: ${connectionReasons[code] ?? `error ${code}`}`,
    remedy: fileRemedies[code],
  };
}
