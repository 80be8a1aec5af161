import { generateName } from '@wherry/basics';
import { CliError, defineCommand, int, list } from '@wherry/command-line';
import { builtInResource, createFromFlags, createFlags, requireName } from './create-from-flags.ts';

const flags = {
  ...createFlags,
  image: list('Image names to run. A deployment can have multiple images set for multi-container pod.'),
  port: int('The containerPort that this deployment exposes.', -1),
  replicas: int('Number of replicas to create.', 1, { short: 'r' }),
};

export const createDeployment = defineCommand({
  name: 'deployment',
  aliases: ['deploy'],
  summary: 'Create a deployment with the specified name',
  usage: 'NAME --image=image -- [COMMAND] [args...]',
  examples: `# Create a deployment named web that runs 3 replicas of an image
wherry create deployment web --image=nginx --replicas=3 --port=80`,
  flags,
  run: async (invocation) => {
    const { args, argsBeforeDash } = invocation;
    const { image, port, replicas } = invocation.flags;
    const command = argsBeforeDash < 0 ? [] : args.slice(argsBeforeDash);
    const name = requireName({
      path: invocation.path,
      args: argsBeforeDash < 0 ? args : args.slice(0, argsBeforeDash),
    });
    if (image.length === 0) throw new CliError('required flag(s) "image" not set');
    if (image.length > 1 && command.length > 0)
      throw new CliError('cannot specify multiple --image options and command');
    await createFromFlags(invocation, builtInResource('apps', 'Deployment', 'deployments'), name, {
      metadata: { labels: { app: name } },
      spec: {
        replicas,
        selector: { matchLabels: { app: name } },
        strategy: {},
        template: {
          metadata: { labels: { app: name } },
          spec: {
            containers: image.map((ref, index) => ({
              ...(command.length > 0 ? { command } : {}),
              image: ref,
              name: containerName(ref),
              ...(port >= 0 && index === 0 ? { ports: [{ containerPort: port }] } : {}),
              resources: {},
            })),
          },
        },
      },
      status: {},
    });
  },
});

/** Returns the last path segment of the image name, without tag and digest. A name that must be changed gets a random suffix. */
function containerName(image: string): string {
  const name = (image.split('/').at(-1) ?? image).replace(/[@:].*$/, '');
  return /[_.]/.test(name) ? generateName(`${name.replaceAll(/[_.]/g, '-')}-`) : name;
}
