#!/usr/bin/python3
"""Limits the host's journalctl to the options and output formats of RHEL 7.9's systemd 219."""
import getopt
import os
import sys

SHORT_OPTIONS = "hefo:aln:qmbkD:p:c:S:U:t:u:F:xrM:"
LONG_OPTIONS = """after-cursor= all boot catalog cursor= directory= disk-usage dmesg field= file= flush follow full help identifier=
lines= list-boots merge no-full no-pager no-tail output= priority= quiet reverse show-cursor since= system unit= until= user
user-unit= utc""".split()
FORMATS = "cat export json json-pretty json-sse short short-iso short-monotonic short-precise verbose".split()

try:
    options, _ = getopt.gnu_getopt(sys.argv[1:], SHORT_OPTIONS, LONG_OPTIONS)
except getopt.GetoptError as error:
    sys.exit(f"journalctl: unrecognized option '{error.opt}'")
for option, value in options:
    if option in ("-o", "--output") and value not in FORMATS:
        sys.exit(f"Unknown output format '{value}'.")
os.execv("/usr/bin/journalctl", ["journalctl", *sys.argv[1:]])
