const maxLength = 700;
/** Values such as a TTL or a switch are no secrets, and would match parts of every message. */
const plainSetting = /^(?:\d{1,4}|true|false|.?.?)$/;
/** Parts of the client's errors that only repeat the name of the certificate, or the fact that it failed. */
const noise = [
  /^unable to generate a certificate for the domains \[.*?\]: /,
  /^cannot get ACME client /,
  /^(?:\w+: )?one or more domains had a problem: (?:\[[^\s\]]+\] )*/,
  /urn:ietf:params:acme:error:/,
  /acme: error: \d+ :: (?:POST :: \S+ :: )?/,
];

/**
 * Returns an error of Traefik's client as one line for events and the status. Some providers have their token in the
 * URL of a request, so each value of the credentials is replaced by the name of its variable.
 */
export function describeOrderError(error: string, credentials: Readonly<Record<string, string>>): string {
  const secrets = Object.entries(credentials)
    .flatMap(([name, value]) => spellingsOf(value).map((text) => ({ name, text })))
    .toSorted((a, b) => b.text.length - a.text.length);
  let message = error;
  for (const { name, text } of secrets) message = message.replaceAll(text, `<${name}>`);
  message = message.replace(/(https?:\/\/[^\s"?]{1,500})\?[^\s"]+/g, '$1').replace(/[\s\p{Cc}]+/gu, ' ');
  for (const part of noise) message = message.replace(part, '');
  return message.replaceAll(' :: ', ': ').trim().slice(0, maxLength);
}

function spellingsOf(value: string): string[] {
  if (plainSetting.test(value)) return [];
  // A value can be a list of tokens, or a JSON document with a key.
  const parts = value.match(/[\w+/=-]{12,}/g) ?? [];
  return [value, ...parts].flatMap((text) => [
    text,
    encodeURIComponent(text),
    JSON.stringify(text).slice(1, -1),
    Buffer.from(text).toString('base64'),
  ]);
}
