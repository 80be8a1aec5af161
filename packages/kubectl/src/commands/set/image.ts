import { CliError, defineCommand, throwCollected } from '@wherry/command-line';
import { applyObjectChange, readObjectsToSet, setFlags } from './object-changes.ts';
import { requirePodSpec, type SetContainer } from './pod-spec.ts';

export const setImage = defineCommand({
  name: 'image',
  summary: 'Update the image of a pod template',
  usage: '(-f FILENAME | TYPE NAME) CONTAINER_NAME_1=CONTAINER_IMAGE_1 ... CONTAINER_NAME_N=CONTAINER_IMAGE_N',
  examples: `# Change the image of a container
wherry set image deployment/web nginx=nginx:1.29
# Change the image of all containers in all deployments
wherry set image deployments --all *=nginx:1.29`,
  flags: setFlags,
  run: async (invocation) => {
    const { args } = invocation;
    const subjects = args.filter((arg) => !arg.includes('='));
    const images = args.filter((arg) => arg.includes('=')).map(readImage);
    if (subjects.length === 0 && invocation.flags.filename.length === 0) {
      throw new CliError(`You must provide one or more resources by argument or filename.
Example resource specifications include:
   '-f rsrc.yaml'
   '--filename=rsrc.json'
   '<resource> <name>'
   '<resource>'`);
    }
    if (images.length === 0) throw new CliError('at least one image update is required');
    if (images.length > 1 && images.some(({ container }) => container === '*')) {
      throw new CliError(
        'all containers are already specified by *, but saw more than one container_name=container_image pairs',
      );
    }
    await applyObjectChange(invocation, await readObjectsToSet(invocation, subjects), {
      property: 'image update to pod template',
      resultText: 'image updated',
      mutate: (object) => {
        const spec = requirePodSpec(object);
        const missing: unknown[] = [];
        for (const { container, image } of images) {
          const matching = [...(spec.initContainers ?? []), ...(spec.containers ?? [])].filter(hasName(container));
          for (const match of matching) match.image = image;
          if (matching.length === 0)
            missing.push(new CliError(`unable to find container named ${JSON.stringify(container)}`));
        }
        throwCollected(missing);
      },
    });
  },
});

function readImage(arg: string): { container: string; image: string } {
  const equals = arg.indexOf('=');
  return { container: arg.slice(0, equals), image: arg.slice(equals + 1) };
}

function hasName(name: string): (container: SetContainer) => boolean {
  return (container) => name === '*' || container.name === name;
}
