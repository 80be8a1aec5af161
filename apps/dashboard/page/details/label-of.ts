/** Converts the name of a field to words: `podIP` to `Pod IP`, `restartPolicy` to `Restart policy`. */
export function labelOf(field: string): string {
  const words = field
    .replace(/([a-z\d])([A-Z])/g, '$1 $2')
    .replace(/([A-Z]+)([A-Z](?!s\b)[a-z])/g, '$1 $2')
    .split(' ');
  const text = words.map((word) => (/^[A-Z]{2,}s?$/.test(word) ? word : word.toLowerCase())).join(' ');
  return (text.charAt(0).toUpperCase() + text.slice(1))
    .replace(/^Qos\b/, 'QoS')
    .replace(/^(Api|Dns|Ip|Tls)\b/, (word) => word.toUpperCase());
}
