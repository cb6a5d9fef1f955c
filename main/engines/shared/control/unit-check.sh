# shellcheck shell=sh
# Checks whether the unit $1 can be stopped and started. If $2 is set, the files that its command names must exist too.
# From ExecStart it prints only the paths of missing files, because the arguments may contain secrets.
set -f
unit=$1
ctl show "$unit" -p LoadState,ActiveState,SubState,MainPID,ControlPID,RefuseManualStart,RefuseManualStop,DropInPaths,Transient || exit
# Before systemd 238, EnvironmentFiles is printed as EnvironmentFile.
value() {
  ctl show "${2:-$unit}" -p "$1" | sed 's/^[A-Za-z]*=//'
}

for other in $(value RequiredBy) $(value BoundBy) $(value ConsistsOf); do
  case $other in
    *.service) [ "$(value SubState "$other")" != running ] || echo "dependent $other" ;;
  esac
done
[ -z "$(value RootDirectory)$(value RootImage)$(value BindPaths)$(value BindReadOnlyPaths)" ] || exit 0

account=$(value User)
[ -z "$account" ] || [ "$(value DynamicUser)" = yes ] || id "$account" >/dev/null 2>&1 || echo "account $account"
path=$(value WorkingDirectory)
case $path in
  /run/* | /var/run/*) ;;
  /*) absent "$path" && echo "directory $path" ;;
esac
value EnvironmentFiles | sed -n 's/ (ignore_errors=no)$//p' | while read -r path; do
  case $path in
    *[*?]* | /run/*) ;;
    *) absent "$path" && echo "file $path" ;;
  esac
done
for word in $(value ExecStart); do
  case $word in
    path=/*)
      path=${word#path=}
      if absent "$path" || { [ -f "$path" ] && [ -z "$(find -L "$path" -perm /111)" ]; }; then
        echo "program $path"
      fi
      ;;
    /run/* | /var/run/* | /tmp/* | *:* | *'$'*) ;;
    /*.conf | /*.cfg | /*.yml | /*.yaml | /*.properties | --config*=/*)
      [ "$2" ] && absent "/${word#*/}" && echo "file /${word#*/}"
      ;;
  esac
done
exit 0
