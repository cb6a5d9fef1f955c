// The one list of the words that name a secret. Its users add only what is special to their own format.

/** A name that ends in one of these holds a password. */
export const passwordWords = ["password", "passwd", "passphrase", "secret"] as const;
/** So does one that ends in this word, unless it is only the end of a longer word such as `bypass`. */
export const shortPasswordWord = "pass";
/** These also name values that are no secret, such as etcd's cluster token. */
export const tokenWords = ["token"] as const;
/** Redis's settings that hold a password. */
export const redisPasswordSettings = ["requirepass", "masterauth"] as const;

/** Matches the end of a name whose value the filter removes, as in `PGPASSWORD` and `AWS_SECRET_ACCESS_KEY`. */
export const secretNameEnding = [
  ...passwordWords.map((word) => (word === "passwd" ? "(?<!no)passwd" : word)),
  `(?<![a-z])${shortPasswordWord}`,
  ...tokenWords,
  "(?:api|access|secret)[_-]?key|scram_(?:client|server)_key",
].join("|");

/** The same for the keys of cloud storage and drivers, as in `fs.s3a.secret.key` and `fs.azure.account.key.NAME`. */
export const keyNameEnding = [
  String.raw`(?:api|access|secret|private|encryption|signing|shared|keystore)[._-]?key`,
  String.raw`account[._-]?key(?:\.[\w.-]{1,100})?`,
  String.raw`(?<![a-z])credentials?|auth\.user\.info`,
].join("|");

/** A name that contains one of these may hold a secret. They are for the places where hiding too much does no harm. */
export const secretStems = [
  ...[shortPasswordWord, "secret", ...tokenWords, "pwd", "psw", "credential", "jaas", "kennwort"],
  ...["密码", "密碼", "口令", "凭据", "凭证", "憑證"],
] as const;

const secretStemPattern = new RegExp(secretStems.join("|"), "i");

export function mentionsSecret(text: string): boolean {
  return secretStemPattern.test(text);
}
