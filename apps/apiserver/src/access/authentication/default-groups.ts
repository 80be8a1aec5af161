const anonymous = 'system:anonymous';
const authenticated = 'system:authenticated';
const unauthenticated = 'system:unauthenticated';

/** Adds the group that all users have: system:unauthenticated for system:anonymous, system:authenticated for others. */
export function withDefaultGroups(user: string, groups: readonly string[]): string[] {
  if (groups.includes(unauthenticated)) return [...groups];
  const common = user === anonymous ? unauthenticated : authenticated;
  return groups.includes(common) ? [...groups] : [...groups, common];
}
