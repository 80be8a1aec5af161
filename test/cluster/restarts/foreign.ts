import { setTimeout as sleep } from 'node:timers/promises';
import Docker from 'dockerode';
import { ok, run, start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const docker = new Docker();
const testImage = 'somebody/else:1';
const container = 'somebody-else';
const chain = 'SOMEBODY-ELSE';

export interface ForeignThings {
  undisturbed(): Promise<boolean>;
  remove(): Promise<void>;
}

/** Creates a container, an image and a network in Docker, and iptables rules, like another user of this host. */
export async function foreignThings(): Promise<ForeignThings> {
  const running = await docker.ping().then(
    () => true,
    () => false,
  );
  const rulesBefore = await ok('iptables-save', []);
  const engine = running ? undefined : start('dockerd', []);
  await eventually('an engine', async () => (await docker.ping()) ?? false);
  // An image with one program that keeps running, and its libraries.
  await ok('sh', [
    '-c',
    `tar -ch --absolute-names --transform='s,^/,,' $(command -v sleep) $(ldd $(command -v sleep) | grep -o '/[^ ]*') | docker import - ${testImage}`,
  ]);
  const sleepPath = (await ok('sh', ['-c', 'command -v sleep'])).trim();
  await ok('docker', ['run', '-d', '--name', container, testImage, sleepPath, 'infinity']);
  await ok('iptables', ['-t', 'filter', '-N', chain]);
  await ok('iptables', ['-t', 'filter', '-A', chain, '-s', '203.0.113.7/32', '-j', 'DROP']);
  await ok('iptables', ['-t', 'filter', '-I', 'INPUT', '-j', chain]);
  const { Id, State } = await docker.getContainer(container).inspect();
  return {
    undisturbed: async () => {
      const now = await docker.getContainer(container).inspect();
      return now.Id === Id && now.State.StartedAt === State.StartedAt && now.State.Running;
    },
    remove: async () => {
      await docker.getContainer(container).remove({ force: true });
      await docker.getImage(testImage).remove();
      if (engine) {
        engine.child.kill('SIGTERM');
        await Promise.race([engine.exited, sleep(20_000)]);
        await run('ip', ['link', 'delete', 'docker0']);
      }
      await ok('iptables-restore', [], { input: rulesBefore });
    },
  };
}
