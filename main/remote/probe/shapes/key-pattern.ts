/**
 * Reduces a key's name to its namespace: the first word, if a colon follows. Later parts never stay, because nothing tells
 * `user:ann` from `queue:mail`.
 * ```
 * session:9f2c:cart   session:*        {queue:mail}:1   {queue:*        ann@example.org:cart   *
 * rate_limit:ann      rate_*           leaderboard      *
 * ```
 */
export function reduceKeyName(key: string): string {
  const [prefix, word = ""] = /^\{?([A-Za-z][a-z]{0,15})(?:\}?:|[_-](?=[\w-]*:))/.exec(key) ?? [];
  const mayBeHexadecimal = /^[a-f]{5,}$/i.test(word);
  return prefix === undefined || mayBeHexadecimal ? "*" : `${prefix}*`;
}
