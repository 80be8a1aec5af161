import { expect, test } from 'vitest';
import { formatOf, notificationProblems, timingOf } from './notification-settings.ts';

const url = 'https://ntfy.example.com/private-topic';

test.for([
  [url, 'ntfy'],
  ['https://hooks.slack.com/services/a/b/c', 'slack'],
  ['https://discord.com/api/webhooks/1/a', 'discord'],
  ['https://canary.discordapp.com/api/webhooks/1/a', 'discord'],
  ['https://discord.com/api/webhooks/1/a/slack', 'slack'],
  ['https://notdiscord.com/a', 'ntfy'],
])('%s has the format %s', ([given, format]) => {
  expect(notificationProblems({ url: given })).toEqual([]);
  expect(formatOf({ url: given! })).toBe(format);
});

test('a problem must last for five minutes by default', () => {
  expect(timingOf({ interval: '1m' })).toEqual({ intervalMs: 60_000, delayMs: 300_000 });
});

test.for<[unknown, string]>([
  [[url], 'must be a mapping'],
  [{}, 'url must be a URL'],
  [{ url: 'ntfy.example.com/private-topic' }, 'url must be a URL'],
  [{ url: 'file:///private-topic' }, 'url must be a URL'],
  [{ url: `${url}\nHost: a` }, 'url must be a URL'],
  [{ url: 'https://private-topic.example.com/' }, 'url must end with a topic'],
  [{ url, heartbeatUrl: 'private-topic' }, 'heartbeatUrl must be a URL'],
  [{ url, heartbeat: url }, 'unknown field heartbeat; the fields are url, format'],
  [{ url, [`url:${url}`]: null }, 'unknown field; the fields'],
  [{ url, format: url }, 'format must be one of ntfy, slack, discord'],
  [{ url, excludedNamespaces: 'lab' }, 'excludedNamespaces must be a list'],
  [{ url, interval: '1s' }, 'interval must be a duration from 10s to 1h'],
  [{ url, delay: 300 }, 'delay must be a duration'],
])('%j is rejected, without its URL in the error', ([settings, message]) => {
  const problems = notificationProblems(settings).join();
  expect(problems).toContain(message);
  expect(problems).not.toContain('private-topic');
});
