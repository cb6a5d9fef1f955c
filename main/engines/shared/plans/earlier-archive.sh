# shellcheck shell=sh
# Functions that recognise files which have been saved before, so that a repeated plan neither needs room nor takes time.

# Prints a digest of the names, inodes, sizes and times of the files $@.
sign_files() {
  find -L "$@" -type f -exec stat -Lc '%n %i %s %y' {} + | sort | sha256sum | cut -d' ' -f1
}

# Prints the archive under $1 that holds the files with the digest $2.
find_archive() {
  for mark in "$1"/evenkeel-saved.*/".files-$2"; do
    [ -O "$mark" ] && [ -s "${mark%/*}/lost-commits.tar.gz" ] && echo "${mark%/*}/lost-commits.tar.gz" && return
  done
}
