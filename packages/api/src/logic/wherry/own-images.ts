/** Docker Hub under all its names, and the public mirror that serves the same paths. */
const dockerHub = /^(?:(?:[\w.-]+\.)?docker\.(?:io|com)|mirror\.gcr\.io)(?::\d+)?\//i;
/** `wherry up` tags these images with a hash, and `init` with 1. */
const addOnImage = /^wherry\/(cluster-dns|metrics-server|cloud-controller-manager|dashboard):(1|[\da-f]{6,})$/;

/**
 * Returns the short name of an image under `wherry/` on Docker Hub, or undefined for any other image. Hosts build these
 * images themselves. They must never be pulled, because the project does not own that account.
 */
export function ownImageName(image: string): string | undefined {
  const name = image.replace(dockerHub, '');
  return name.startsWith('wherry/') ? name : undefined;
}

/** Returns the command with which a host builds an image, if there is one. */
export function imageBuildCommand(image: string): string | undefined {
  const name = ownImageName(image) ?? '';
  if (name === 'wherry/demo:1') return 'wherry maintain --demo-image';
  return addOnImage.test(name) ? 'wherry maintain' : undefined;
}

/** The kubelet begins the message of a failing container with this text, if files of its image have lost their content. */
export const damagedImageMessage = 'the image is damaged on this node';
