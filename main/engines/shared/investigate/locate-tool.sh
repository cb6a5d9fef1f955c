# shellcheck shell=sh
# Prints the first argument that names a program, by its path or in PATH.
for candidate; do
  case $candidate in
    /*) [ -x "$candidate" ] || continue ;;
    *) command -v "$candidate" >/dev/null || continue ;;
  esac
  echo "$candidate"
  break
done
