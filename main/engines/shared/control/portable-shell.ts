// Shell snippets for what the usual command does differently on RHEL 7 or with BusyBox.

/**
 * Builds a snippet that sets `line` to the arguments of the process at the /proc path `directory`, joined without
 * separators, using only builtins. `read` drops the NUL bytes between them, except in bash before 4.3, which stops at the
 * first. Its word-by-word read costs a system call per byte, so it is skipped for PostgreSQL's one-word titles.
 */
export function buildReadCommandLineScript(directory: string): string {
  const file = `"${directory}/cmdline"`;
  const joinWords = `line=; while IFS= read -r -d '' ek_word; do line=$line$ek_word; done <${file}; line=$line$ek_word`;
  const onOldBash = `case $BASH_VERSION:$line in *":postgres: "*) ;; 4.[012].*) ${joinWords};; esac`;
  return `{ line=; read -r line <${file}; ${onOldBash}; } 2>/dev/null`;
}

/**
 * Builds a command that writes one file or directory to its disk. `word` is its path as a shell word. Before coreutils
 * 8.24, `sync FILE` flushes every disk, and so waits for a busy server's pages, or for ever on a dead disk.
 */
export function buildFlushCommand(word: string): string {
  return `dd if=/dev/null conv=notrunc,fsync status=none 1<${word}`;
}

/** The arguments with which `chown` gives files to the owner of the current directory. BusyBox has no `--reference`. */
export const directoryOwner = '"$(stat -c %u:%g .)"';

/** Builds a command that prints a path without symbolic links, even if it does not exist. BusyBox has no `readlink -m`. */
export function buildResolvePathCommand(word: string): string {
  return `{ readlink -m ${word} || readlink -f ${word} || echo ${word}; } 2>/dev/null`;
}
