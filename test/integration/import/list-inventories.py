"""Answers for each path on standard input as `ansible-inventory -i PATH --list` would: the exit code on a line, the list in PATH.listed."""

import os
import sys

from ansible.cli.inventory import InventoryCLI


def listed(path):
    os.dup2(os.open(path + ".listed", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), 1)
    os.dup2(os.open(os.devnull, os.O_WRONLY), 2)
    os.chdir(os.path.dirname(path))
    try:
        InventoryCLI(["ansible-inventory", "-i", path, "--list"]).run()
        return 0
    except SystemExit as end:
        return end.code or 0
    except BaseException:
        return 1
    finally:
        sys.stdout.flush()


for line in sys.stdin:
    # Ansible remembers what it has read, and takes a second to start: each list is made by a child of its own.
    child = os.fork()
    if child == 0:
        os._exit(listed(line.rstrip("\n")))
    print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), flush=True)
