/**
 * Encodes a name as one segment of a request's path.
 * @throws {Error} for `.` and `..`, with which a server or proxy would resolve the path to another object
 */
export function pathSegment(name: string): string {
  if (name === '.' || name === '..') throw new Error(`invalid name "${name}": may not be '${name}'`);
  return encodeURIComponent(name);
}
