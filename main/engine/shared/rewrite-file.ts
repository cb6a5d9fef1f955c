const script = `file=$(readlink -f "$1") && new=$(mktemp "$file.XXXXXX") || exit 1
program=$2; shift 2
cp -a "$file" "$new" && awk "$program" "$@" <"$file" >"$new" && mv -f "$new" "$file" && exit
rm -f "$new"; exit 1`;

/**
 * Replaces a file, or the one it links to, at once by what an awk program makes of it: a disk that is full, or a program that fails, leaves the
 * old one. The new one has its owner and mode. The program finds `words` as they are in `word`, from 1 on.
 */
export function rewriteFile(file: string, program: string, words: readonly string[]): readonly [string, ...string[]] {
  const takesWords = "BEGIN { while (ARGC > 1) { ARGC--; word[ARGC] = ARGV[ARGC] } }";
  return ["/bin/sh", "-c", script, "sh", file, `${takesWords}\n${program}`, ...words];
}
