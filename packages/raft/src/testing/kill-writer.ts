import { writeSync } from 'node:fs';
import { openDataDirectory } from '../disk/data-directory.ts';
import { openMember } from './members.ts';

/**
 * The process that kill.slow.test.ts kills: a single member that proposes items without end. argv[2] is its data
 * directory. It prints a line `<number> <item>` for every applied item, including those from earlier runs. Each line is
 * one system call, so that none is cut in half.
 */
const dataDirectory = await openDataDirectory(process.argv[2] as string);
const nothing = async () => undefined;
const transport = { start: nothing, send() {}, sendSnapshot: nothing, setPeers() {}, close: nothing };
const compaction = { maxEntries: 300, keptEntries: 100 };
const { runner, machine } = await openMember(1, [1], dataDirectory, transport, { compaction });

let reported = 0;
function report(): void {
  for (; reported < machine.items.length; reported++) writeSync(1, `${reported} ${machine.items[reported]}\n`);
}
const apply = machine.apply.bind(machine);
machine.apply = (committed) => {
  apply(committed);
  report();
};
report();
// After this read, all items of earlier runs are applied.
await runner.readIndex();
for (let n = machine.items.length; ; n++) {
  runner.propose([Buffer.from(`${process.argv[3]}.${n}`)]);
  if (n % 8 === 0) await new Promise((resolve) => setImmediate(resolve));
  if (n - reported > 500) await runner.readIndex();
}
