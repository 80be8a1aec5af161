/**
 * A certificate of `wherry user add` has the group `wherry:user:NAME:ID`, with a random ID. It counts only while this
 * group is a subject of the ClusterRoleBinding `wherry:user:NAME`.
 */
export const userPrefix = 'wherry:user:';

/** Returns the name of the ClusterRoleBinding on which a group depends, or undefined for other groups. */
export function bindingOfGroup(group: string): string | undefined {
  return group.startsWith(userPrefix) ? group.slice(0, group.lastIndexOf(':')) : undefined;
}
