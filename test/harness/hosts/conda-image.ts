import { condaProgram } from '../programs.ts';
import { ok } from '../run.ts';

/** Programs have more than 100 MB. */
const imageTimeoutMs = 280_000;

/** The program is added to the image of the demo, which has the C library that it needs. */
const build = `set -e
container=$(docker create wherry/demo:1)
trap 'docker rm "$container" >/dev/null' EXIT
docker cp "$1" "$container:/usr/local/bin/$2"
docker commit --change "ENTRYPOINT [\\"/usr/local/bin/$2\\"]" "$container" "$3"`;

/**
 * Gives the local Docker engine an image that the tests cannot pull, because they reach no container registry. It is
 * built from conda-forge's package of the program. Needs a cluster with the demo.
 */
export async function loadCondaImage(name: string, image: string): Promise<void> {
  const program = condaProgram(name);
  await ok('sh', ['-c', build, 'sh', program, name, image], { timeoutMs: imageTimeoutMs });
}
