// Recognizes the errors with which Docker, containerd and CRI-O refuse to pull an image.
import type { Reason } from '../../reasons.ts';

export interface PullProblem {
  readonly reason: Reason;
  /** Continues a sentence whose subject is the image. */
  readonly message: string;
  readonly remedy:
    | 'image'
    | 'login'
    | 'loginOrMirror'
    | 'authority'
    | 'plainHttp'
    | 'certificate'
    | 'dns'
    | 'network'
    | 'unknown';
}

/** The first pattern that matches the state of a container and its error counts. */
export const pullProblems = {
  invalidName: {
    pattern: /^InvalidImageName/,
    reason: 'InvalidImageName',
    message: 'is not a valid name of an image',
    remedy: 'image',
  },
  inspection: {
    pattern: /^ImageInspectError/,
    reason: 'ImagePull',
    message: 'cannot be inspected by the runtime of the node',
    remedy: 'unknown',
  },
  neverPulled: {
    pattern: /^ErrImageNeverPull/,
    reason: 'ImageNotOnNode',
    message: 'is not on the node, and the pull policy Never forbids a pull',
    remedy: 'image',
  },
  platform: {
    pattern: /no match for platform|no matching manifest for/,
    reason: 'ImagePull',
    message: 'is not built for the platform of the node',
    remedy: 'image',
  },
  limit: {
    pattern: /\btoomanyrequests\b|429 Too Many Requests|pull rate limit/i,
    reason: 'ImagePull',
    message: 'cannot be pulled now, because the registry limits the number of pulls',
    remedy: 'loginOrMirror',
  },
  authority: {
    pattern: /certificate signed by unknown authority/,
    reason: 'RegistryUnreachable',
    message: 'cannot be pulled, because the node does not trust the certificate authority of its registry',
    remedy: 'authority',
  },
  plainHttp: {
    pattern: /HTTP response to HTTPS client/,
    reason: 'RegistryUnreachable',
    message: 'cannot be pulled, because its registry answers with plain HTTP',
    remedy: 'plainHttp',
  },
  certificate: {
    pattern: / (x509|tls): /,
    reason: 'RegistryUnreachable',
    message: 'cannot be pulled, because the node gets no valid TLS connection to its registry',
    remedy: 'certificate',
  },
  dns: {
    pattern: / lookup \S+( on |: )|no such host|server misbehaving/,
    reason: 'RegistryUnreachable',
    message: 'cannot be pulled, because the node cannot reach its registry: the DNS lookup fails',
    remedy: 'dns',
  },
  network: {
    pattern:
      /dial tcp|(?<!dial unix .{0,100})connection (refused|timed out|reset)|(i\/o|handshake) timeout|Client\.Timeout|is unreachable/,
    reason: 'RegistryUnreachable',
    message: 'cannot be pulled, because the node cannot reach its registry',
    remedy: 'network',
  },
  missingOrPrivate: {
    // containerd begins with these words even if the registry has asked for a password.
    pattern: /does not exist or may require(?!.{0,100}no basic auth)/,
    reason: 'ImageNotFound',
    message: 'does not exist, or its registry requires a login',
    remedy: 'image',
  },
  login: {
    pattern:
      / unauthorized(:|$)|: denied(:|$)|access denied|resource is denied|no basic auth|401 Unauthorized|403 Forbidden/im,
    reason: 'RegistryLogin',
    message: 'cannot be pulled without a valid login',
    remedy: 'login',
  },
  missing: {
    pattern:
      /(manifest|name) unknown|404 Not Found|(?<!(content digest|snapshot|lease|blob) .{0,100}): not found$|\b(manifest for|repository|artifact) \S+ not found/im,
    reason: 'ImageNotFound',
    message: 'does not exist in its registry',
    remedy: 'image',
  },
} as const satisfies Record<string, PullProblem & { pattern: RegExp }>;

const otherProblem: PullProblem = { reason: 'ImagePull', message: 'cannot be pulled', remedy: 'unknown' };
const maxErrorLength = 4_000;

/** @param state the reason for which the container waits */
export function findPullProblem(state: string, error: string, image: string): PullProblem {
  // Names and URLs can contain any word.
  const words = error.slice(0, maxErrorLength).replaceAll(/[^\s"]*[^\s":]/g, (word) => {
    const isName = word === image || (word.includes('/') && word !== 'i/o');
    return isName ? 'NAME' : word;
  });
  return Object.values(pullProblems).find(({ pattern }) => pattern.test(`${state}: ${words}`)) ?? otherProblem;
}
