const minor = 37;

/** The version of Kubernetes whose API Wherry serves. CONTRIBUTING.md has the steps to the next one. */
export const kubernetesVersion = {
  major: '1',
  minor: String(minor),
  previousMinor: String(minor - 1),
  /** The form in User-Agent headers, without `v` and patch number. */
  short: `1.${minor}`,
  gitVersion: `v1.${minor}.0`,
};
