# shellcheck shell=sh
# Prints the counters of each process, with shell builtins only. The shell reads one byte per system call, so kernel
# threads are recognized by their short statm and skipped. The walk ends after two seconds, because other probes wait.
[ -r /proc/stat ] || {
  echo absent
  return 0 2>/dev/null
}
nl='
'
read -r line </proc/sys/kernel/random/boot_id
read -r started _ </proc/uptime
all="boot $line${nl}uptime $started$nl"
read -r line </proc/stat
all="$all$line$nl"
while read -r key value _; do
  [ "$key" = KernelPageSize: ] || continue
  all="${all}page $value$nl"
  break
done 2>/dev/null </proc/self/smaps
count=0
for process in /proc/[0-9]*; do
  read -r size resident shared _ <"$process/statm" || continue
  [ "$size" != 0 ] || continue
  read -r line <"$process/stat" || continue
  # The name may contain spaces and brackets. What follows the last bracket is only numbers and the state.
  name=${line%") "*}
  # shellcheck disable=SC2086
  set -- ${line#"$name) "}
  [ $# -ge 20 ] || continue
  disk=-
  { read -r _ && read -r _ && read -r _ && read -r _ && read -r _ value && read -r _ written && disk="$value+$written"; } <"$process/io"
  all="$all${process#/proc/} $2 ${20} $((${12} + ${13})) $((${14} + ${15})) $((resident - shared)) $disk ${name#*"("}$nl"
  count=$((count + 1))
  [ $((count % 100)) = 0 ] || continue
  printf %s "$all"
  all=
  read -r value _ </proc/uptime
  [ $((${value%.*} - ${started%.*})) -ge 2 ] || continue
  all="cut$nl"
  break
done 2>/dev/null
printf %s "$all"
