import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { buildResolvePathCommand } from "../../control/portable-shell";

/** Only a dangling link needs a process, because no builtin reads a link. */
const mountCheckFunctions = `ek_resolve() { ek_up=$1 ek_rest= ek_back=$PWD
 until cd -P "$ek_up/"; do
  if [ -L "$ek_up" ]; then ek_real=$(${buildResolvePathCommand('"$1"')}); return; fi
  case $ek_up in */*) ;; *) ek_real=$1; return;; esac
  ek_rest=/\${ek_up##*/}$ek_rest ek_up=\${ek_up%/*}
 done; ek_real=\${PWD%/}$ek_rest; cd "$ek_back" || cd /; }
ek_listed() { case $ek_mounted in *"|$1|"*) return 0;; esac; return 1; }
ek_spaces() { ek_point=$1; while case $ek_point in *'\\040'*) ;; *) false;; esac; do ek_point="\${ek_point%%'\\040'*} \${ek_point#*'\\040'}"; done; }
ek_expect() { case $1 in /?*) ;; *) return;; esac; ek_spaces "\${1%/}"; ek_listed "$ek_point" && return
 ek_resolve "$ek_point"; ek_listed "$ek_real" || case $ek_data/ in "$ek_real"/*) printf 'unmounted %s\\n' "$ek_point";; esac; }
ek_mounts() { ek_resolve "$1"; ek_data=$ek_real ek_mounted='|'
 while read -r ek_a ek_b ek_c ek_d; do ek_spaces "$ek_b"; [ "$ek_c" = autofs ] || ek_mounted="$ek_mounted$ek_point|"; done </proc/self/mounts || return
 while read -r ek_a ek_b ek_c || [ "$ek_a" ]; do case $ek_a in '#'*) ;; *) ek_expect "$ek_b";; esac; done </etc/fstab
 for ek_c in /etc/systemd/system/*.mount; do
  while read -r ek_a || [ "$ek_a" ]; do case $ek_a in Where=*) ek_expect "\${ek_a#Where=}";; esac; done <"$ek_c"
 done; }`;

/**
 * Builds a script of shell builtins that prints `unmounted MOUNT_POINT` if /etc/fstab or a mount unit names a mount point
 * at or above one of the host's directories, and nothing is mounted there.
 */
export function buildMountCheckScript(...directories: readonly string[]): string {
  const calls = directories.map((directory) => `ek_mounts ${quoteShellArgs([directory])} 2>/dev/null || :`);
  return [mountCheckFunctions, ...calls].join("\n");
}

/** Use it only for a directory without data: an outdated line in /etc/fstab must not keep an intact server from starting. */
export function parseUnmountedData(text: string): { readonly kind: "unmounted"; readonly path: string } | null {
  const path = /^unmounted (\/.*)$/m.exec(text)?.[1];
  return path === undefined ? null : { kind: "unmounted", path };
}
