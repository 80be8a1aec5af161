import { badRequest } from '@wherry/apimachinery';
import { booleanParameter } from '../request/query-values.ts';
import type { CommandStreams } from './websocket-to-spdy.ts';

/** Returns the streams that the query of exec or attach selects. Booleans are parsed as in upstream. */
export function commandStreams(query: URLSearchParams): CommandStreams {
  const isOn = (name: string) => booleanParameter(query, name) ?? false;
  return { stdin: isOn('stdin'), stdout: isOn('stdout'), stderr: isOn('stderr'), tty: isOn('tty') };
}

/**
 * Converts the options of exec or attach to the query of the kubelet's API.
 * @throws {StatusError} 400 if no stream or no command is given
 */
export function kubeletCommandQuery(verb: 'exec' | 'attach', query: URLSearchParams): URLSearchParams {
  const { stdin, stdout, stderr, tty } = commandStreams(query);
  if (!stdin && !stdout && !stderr) throw badRequest('you must specify at least one of stdin, stdout, stderr');
  const result = new URLSearchParams();
  if (stdin) result.set('input', '1');
  if (stdout) result.set('output', '1');
  if (stderr) result.set('error', '1');
  if (tty) result.set('tty', '1');
  if (verb === 'exec') {
    const command = query.getAll('command');
    if (command.length === 0) throw badRequest('you must specify a command for exec');
    for (const part of command) result.append('command', part);
  }
  return result;
}

/**
 * Returns the ports in the query of port-forward, for the kubelet. Only the WebSocket protocol sends ports there.
 * @throws {StatusError} 400 if a port is not a number
 */
export function portForwardQuery(query: URLSearchParams): URLSearchParams {
  const result = new URLSearchParams();
  const ports = [...query.getAll('ports'), ...query.getAll('port')].flatMap((text) => text.split(','));
  for (const port of ports) {
    if (!/^-?\d{1,10}$/.test(port))
      throw badRequest(
        `unable to parse ${JSON.stringify(port)} as a port: strconv.ParseUint: parsing ${JSON.stringify(port)}: invalid syntax`,
      );
  }
  if (ports.length > 0) result.set('port', ports.join(','));
  return result;
}
