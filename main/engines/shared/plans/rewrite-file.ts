const rewriteScript = `file=$(readlink -f "$1") && new=$(mktemp "$file.XXXXXX") || exit 1
program=$2; shift 2
cp -a "$file" "$new" && awk "$program" "$@" <"$file" >"$new" && mv -f "$new" "$file" && exit
rm -f "$new"; exit 1`;

/**
 * Builds a command that atomically replaces a file, or its symlink target, with the output of an awk program. The owner
 * and mode are preserved, and a full disk or a failing program leaves the old file intact. The program receives `words`
 * unchanged in the array `word`, starting at index 1.
 */
export function buildRewriteFileArgv(
  file: string,
  program: string,
  words: readonly string[],
): readonly [string, ...string[]] {
  const takesWords = "BEGIN { while (ARGC > 1) { ARGC--; word[ARGC] = ARGV[ARGC] } }";
  return ["/bin/sh", "-c", rewriteScript, "sh", file, `${takesWords}\n${program}`, ...words];
}
