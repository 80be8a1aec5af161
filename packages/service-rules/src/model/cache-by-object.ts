/** Caches the result of a function for as long as its first argument exists. */
export function cacheByObject<Key extends object, Rest extends unknown[], Result>(
  compute: (key: Key, ...rest: Rest) => Result,
): typeof compute {
  const results = new WeakMap<Key, Result>();
  return (key, ...rest) => {
    let result = results.get(key);
    if (result === undefined) results.set(key, (result = compute(key, ...rest)));
    return result;
  };
}
