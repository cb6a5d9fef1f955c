# shellcheck shell=sh
# Replaces the shell with the relay. Arguments: the Perl program, the Python program, and the relay's own arguments.
perl_program=$1
python_program=$2
shift 2
# Python imports from the working directory first.
cd / || exit
# The RHEL family packages these modules separately, so Perl may be there without them.
if perl -MErrno -MFcntl -MSocket=getaddrinfo -e 1 </dev/null 2>/dev/null; then
  exec perl -e "$perl_program" "$@"
fi
# RHEL 7 has python, RHEL 8 has platform-python, and later releases have python3.
for python in python3 /usr/libexec/platform-python python2 python; do
  if command -v "$python" >/dev/null; then
    exec "$python" -c "$python_program" "$@"
  fi
done
echo ssh/relay.no-interpreter >&2
exit 127
