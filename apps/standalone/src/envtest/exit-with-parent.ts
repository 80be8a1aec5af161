const intervalMs = 200;

/**
 * Ends this process when its parent has ended. envtest starts each program in a process group of its own, so the
 * programs receive no signal when a test is interrupted, killed or panics.
 */
export function exitWithParent(parentPid: number): void {
  setInterval(() => {
    // Unix gives an orphan a new parent. Windows keeps the ID of the old one.
    const hasParent = process.platform === 'win32' ? isRunning(parentPid) : process.ppid === parentPid;
    if (!hasParent) process.exit(1);
  }, intervalMs).unref();
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}
