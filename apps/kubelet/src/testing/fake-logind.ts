import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomicallySync } from '@wherry/basics';

/** Replacements for busctl and systemd-inhibit, which keep the state of logind in files. */
export class FakeLogind {
  /** The folder with the programs, for the front of PATH. */
  readonly dir: string;

  /** @param runDir takes the place of /run/systemd */
  constructor(dir: string, runDir: string) {
    this.dir = dir;
    for (const folder of [dir, join(runDir, 'system')]) mkdirSync(folder, { recursive: true });
    const program = (name: string, text: string): void =>
      writeFileSync(join(dir, name), `#!/bin/sh\ncd '${dir}'\n${text}\n`, { mode: 0o755 });
    program(
      'busctl',
      `case "$*" in
        *monitor) exec setpriv --pdeathsig=KILL tail -n +1 -s 0.05 -f signals ;;
        *PreparingForShutdown) cat preparing ;;
        *InhibitDelayMaxUSec) echo "t $(cat delay)000000" ;;
        *KillUnit*) (echo 5; sed -sn 's/^InhibitDelayMaxSec=//p' '${runDir}'/logind.conf.d/*) | tail -n 1 > delay ;;
        *) exit 1 ;;
      esac`,
    );
    program('systemd-inhibit', 'echo $$ > lock.new; mv lock.new lock; exec cat');
    writeFileSync(join(dir, 'delay'), '5');
    this.setShuttingDown(false);
  }

  /** The process that holds the lock; undefined if a shutdown could proceed. */
  get lockHolder(): number | undefined {
    const file = join(this.dir, 'lock');
    const pid = existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0;
    return existsSync(`/proc/${pid}`) ? pid : undefined;
  }

  get delaySeconds(): number {
    return Number(readFileSync(join(this.dir, 'delay'), 'utf8'));
  }

  setShuttingDown(isShuttingDown: boolean): void {
    writeFileAtomicallySync(join(this.dir, 'preparing'), `b ${isShuttingDown}\n`);
    appendFileSync(join(this.dir, 'signals'), 'PrepareForShutdown\n');
  }
}
