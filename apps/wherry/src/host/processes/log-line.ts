const levels: Readonly<Record<number, string>> = { 40: 'warning', 50: 'error', 60: 'fatal' };
/**
 * Fields that are not printed as `name=value`, because they are the same in all lines or have a fixed place in the
 * line.
 */
const hidden = ['level', 'time', 'name', 'pid', 'hostname', 'msg', 'err'];

interface LogLine {
  level?: number;
  time?: string;
  msg?: string;
  err?: { message?: string };
  [field: string]: unknown;
}

/**
 * Converts a JSON line of a daemon's log to readable text. Other lines, such as those of Docker, are returned
 * unchanged.
 */
export function formatLogLine(line: string): string {
  const fields = parseLogLine(line);
  if (fields?.msg === undefined) return line;
  const { level = 0, time = '', msg, err } = fields;
  const others = Object.entries(fields)
    .filter(([name]) => !hidden.includes(name))
    .map(([name, value]) => `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`);
  const kind = levels[level] === undefined ? '' : `${levels[level]}: `;
  const details = others.length === 0 ? '' : ` (${others.join(', ')})`;
  return `  ${time} ${kind}${msg}${err?.message === undefined ? '' : `: ${err.message}`}${details}`;
}

export function parseLogLine(line: string): LogLine | undefined {
  if (!line.startsWith('{')) return undefined;
  try {
    return JSON.parse(line) as LogLine;
  } catch {
    // The first line can be incomplete after the rotation of the log.
    return undefined;
  }
}
