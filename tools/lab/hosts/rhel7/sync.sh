#!/bin/sh
# coreutils 8.22 ignores its arguments and flushes every disk. This stand-in spares the machine's disks, and logs the
# call so that a test can tell that a command would have waited for them.
[ $# = 0 ] || echo "sync: ignoring all arguments" >&2
logger -t sync "flushed all disks: $*"
