import { quoteShellArgs } from "../../../../ssh/quote";
import { buildFlushCommand } from "../../control/portable-shell";

export const startCheckDirectory = "/etc/evenkeel-start-check";
const dropInName = "evenkeel-start-check.conf";
/** Any other failure, such as that of runuser, must not keep a server from starting. */
const replacedExitCode = 75;
const overrideFile = "/run/evenkeel-start-anyway";
/** Both are below systemd's default limit of 90 seconds for a start. */
export const peerWaitSeconds = { afterAnswer: 15, withoutAnswer: 60 };

/** An engine's part of the check, as shell code that runs as the server's account. The password is in `$hidden`. */
export interface StartCheckProgram {
  /** Defines `would_lead`, and `ask`, which prints `replaced` or `fine` about one peer, or fails if it does not answer. */
  readonly functions: string;
  /** The arguments of `ask` for each peer. The first is its name. */
  readonly peers: readonly (readonly string[])[];
}

/** A peer that stays silent does not prevent the start, because a primary must come back even if its replicas do not. */
export function buildCheckScript({ functions, peers }: StartCheckProgram, account: string): string {
  const owner = quoteShellArgs([account]);
  return `# Evenkeel: keeps a replaced primary from starting. To start it all the same: touch ${overrideFile}
cd /; [ "$(id -u)" != 0 ] || [ ${owner} = root ] || { runuser -u ${owner} -- /bin/sh "$0"; [ $? != ${replacedExitCode} ]; exit; }
IFS= read -r hidden <"\${0%.sh}.login"
${functions}
[ ! -e ${overrideFile} ] && would_lead || exit 0
poll() { verdict=$(ask "$@" 2>/dev/null) || verdict=silent; echo "$verdict $1"; }
IFS=. read -r began _ </proc/uptime; limit=${peerWaitSeconds.withoutAnswer}
while :; do
  said=$(${peers.map((peer) => `poll ${quoteShellArgs(peer)} &`).join("\n    ")} wait)
  IFS=. read -r now _ </proc/uptime; waited=$((now - began))
  by=$(echo "$said" | sed -n 's/^replaced //p')
  [ -z "$by" ] || { echo "Evenkeel: not starting, because another server has taken over, according to" $by >&2; exit ${replacedExitCode}; }
  echo "$said" | grep -q '^silent ' || exit 0
  if echo "$said" | grep -q '^fine ' && [ $((waited + ${peerWaitSeconds.afterAnswer})) -lt $limit ]; then limit=$((waited + ${peerWaitSeconds.afterAnswer})); fi
  [ $waited -lt $limit ] || { echo "Evenkeel: starting, although not every peer answers:" $said >&2; exit 0; }
  sleep 1
done`;
}

/** Prints why the check would not work, or would keep the primary from starting, and exits with 0 if so. */
export function buildTrialScript({ functions, peers }: StartCheckProgram, isLeader: boolean): string {
  return `cd /; IFS= read -r hidden
${functions}
try() { said=$(ask "$@" 2>&1) ${isLeader ? '&& [ "${said%fine}" != "$said" ] ' : ""}|| { echo "$1: $said"; exit 0; }; }
${isLeader ? "would_lead" : "! would_lead"} || { echo "its files would start it in another role"; exit 0; }
${peers.map((peer) => `try ${quoteShellArgs(peer)}`).join("\n")}
exit 1`;
}

const locate = `base=${startCheckDirectory}/$1 dropin=/etc/systemd/system/$1.d/${dropInName}`;
const isLoaded = `systemctl show -p ExecStartPre "$1" | grep -qF ${startCheckDirectory}/`;

/**
 * Takes the unit, the account and a prefix for ExecStartPre as arguments, and the password and then the check on standard
 * input. systemd knows the prefix `+` from version 231.
 */
export const installCheckScript = `set -e; umask 022; ${locate}
mkdir -p "\${base%/*}" "\${dropin%/*}"; IFS= read -r hidden
(umask 077; printf '%s\\n' "$hidden" >"$base.login"); chown "$2" "$base.login"
cat >"$base.new"; ${buildFlushCommand('"$base.new"')}; ${buildFlushCommand('"$base.login"')}; mv "$base.new" "$base.sh"
prefix=$3; [ "$(systemctl --version | awk 'NR == 1 { print $2 + 0 }')" -ge 231 ] || prefix=
printf '%s\\n' '[Unit]' Wants=network-online.target After=network-online.target '[Service]' "ExecStartPre=$prefix/bin/sh $base.sh" >"$dropin"
${buildFlushCommand('"$dropin"')}; ${buildFlushCommand('"$(dirname "$base")"')}; systemctl daemon-reload; ${isLoaded}`;

export const removeCheckScript = `set -e; ${locate}
rm -f "$dropin"; systemctl daemon-reload; rm -f "$base.sh" "$base.login"; ! ${isLoaded}`;
