import { parseDuration } from '@wherry/basics/duration';

const formats = ['ntfy', 'slack', 'discord'] as const;
export type NotificationFormat = (typeof formats)[number];

/** The settings of one host, as its owner has written them. The URLs are credentials, so no error quotes a value. */
export interface NotificationSettings {
  url: string;
  format?: NotificationFormat;
  heartbeatUrl?: string;
  excludedNamespaces?: string[];
  interval?: string;
  delay?: string;
}

export interface Timing {
  /** The pause between two checks. */
  intervalMs: number;
  /** How long a problem must last before its message, and be gone before its all-clear. */
  delayMs: number;
}

const defaultDurationMs = 300_000;
const minDurationMs = 10_000;
const maxDurationMs = 3_600_000;
const maxUrlLength = 2_000;

const checks: Readonly<Record<keyof NotificationSettings, (value: unknown) => string | undefined>> = {
  url: checkUrl,
  format: (value) => (formats.some((one) => one === value) ? undefined : `must be one of ${formats.join(', ')}`),
  heartbeatUrl: checkUrl,
  excludedNamespaces: (value) => {
    const isValid = Array.isArray(value) && value.every((one) => typeof one === 'string' && /^[a-z0-9-]+$/.test(one));
    return isValid ? undefined : 'must be a list of names of namespaces';
  },
  interval: checkDuration,
  delay: checkDuration,
};

/** Returns the reasons why a value is no `NotificationSettings`. */
export function notificationProblems(value: unknown): string[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return ['must be a mapping with the field url'];
  const problems = Object.entries({ url: undefined, ...value }).flatMap(([field, given]) => {
    if (Object.hasOwn(checks, field)) {
      const problem = checks[field as keyof NotificationSettings](given);
      return problem === undefined ? [] : `${field} ${problem}`;
    }
    // After a typing error, a URL can be the name of a field.
    const name = /^[a-z]{1,20}$/i.test(field) ? ` ${field}` : '';
    return `unknown field${name}; the fields are ${Object.keys(checks).join(', ')}`;
  });
  if (problems.length > 0) return problems;
  const settings = value as NotificationSettings;
  const hasTopic = /[^/]/.test(new URL(settings.url).pathname);
  return formatOf(settings) !== 'ntfy' || hasTopic ? [] : ['url must end with a topic, as in https://ntfy.sh/TOPIC'];
}

/** Returns the content of the host's file. Equal settings give equal texts. */
export function encodeNotificationSettings(settings: NotificationSettings): string {
  return `${JSON.stringify({ version: 1, ...settings }, ['version', ...Object.keys(checks)], 2)}\n`;
}

export function formatOf({ url, format }: NotificationSettings): NotificationFormat {
  if (format !== undefined) return format;
  const { hostname, pathname } = new URL(url);
  if (/^hooks\.slack(-gov)?\.com$/.test(hostname)) return 'slack';
  if (!/(^|\.)discord(app)?\.com$/.test(hostname)) return 'ntfy';
  return pathname.endsWith('/slack') ? 'slack' : 'discord';
}

export function timingOf({ interval = '', delay = '' }: Partial<NotificationSettings>): Timing {
  return {
    intervalMs: parseDuration(interval) ?? defaultDurationMs,
    delayMs: parseDuration(delay) ?? defaultDurationMs,
  };
}

function checkUrl(value: unknown): string | undefined {
  const isValid =
    typeof value === 'string' && value.length <= maxUrlLength && /^https?:\/\/\S+$/.test(value) && URL.canParse(value);
  return isValid ? undefined : 'must be a URL that begins with https:// or http://';
}

function checkDuration(value: unknown): string | undefined {
  const durationMs = (typeof value === 'string' && parseDuration(value)) || 0;
  return durationMs >= minDurationMs && durationMs <= maxDurationMs ? undefined : 'must be a duration from 10s to 1h';
}
