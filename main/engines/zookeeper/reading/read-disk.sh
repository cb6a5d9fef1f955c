# shellcheck shell=sh
# Prints the ID and epochs in the data directory $1, and the server list in the configuration file $2. For a container,
# $3 is "container", and $4 is its root directory under /proc, or empty while it is stopped.
data=$1 file=$2 place=$3 root=$4
for name in myid version-2/currentEpoch version-2/acceptedEpoch; do
  path=$data/$name
  line=
  if [ -r "$path" ]; then
    read -r line <"$path"
    echo "${name#*/} $line"
  elif [ -e "$path" ] || [ ! -x "$data" ]; then
    echo "closed ${name#*/}"
  elif [ -e "${path%/*}" ] && [ ! -x "${path%/*}" ]; then
    echo "closed ${name#*/}"
  fi
done
for _ in static dynamic; do
  [ -n "$file" ] || break
  if [ ! -r "$file" ]; then
    echo "closed configuration"
    break
  fi
  next=
  while read -r line || [ -n "$line" ]; do
    case $line in
      server.* | group.* | weight.*) echo "$line" ;;
      dynamicConfigFile=*)
        next=${line#dynamicConfigFile=}
        echo "dynamic ${next##*/}"
        ;;
    esac
  done <"$file"
  if [ "$place" = container ] && [ -z "$root" ]; then
    file=${next:+${file%/*}/${next##*/}}
  else
    file=${next:+$root$next}
  fi
done
