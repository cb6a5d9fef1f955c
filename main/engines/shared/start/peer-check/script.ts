import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { loadScript } from "../../../../remote/ssh/script";
import { buildFlushCommand } from "../../control/portable-shell";

export const startCheckDirectory = "/etc/evenkeel-start-check";
const dropInName = "evenkeel-start-check.conf";
/** Any other failure, such as that of runuser, must not keep a server from starting. */
const replacedExitCode = 75;
export const overrideFile = "/run/evenkeel-start-anyway";
/** How long a start waits for the other peers once one has confirmed that it still follows this server. */
export const peerGraceSeconds = 15;
const passSeconds = 120;
/** The first line of the drop-in. Change it when a check that is already installed no longer protects as documented. */
export const dropInVersionLine = "# Evenkeel start check, version 2";

const askPeersScript = loadScript(new URL("./ask-peers.sh", import.meta.url));

/** An engine's part of the check, as shell code that runs as the server's account. The password is in `$hidden`. */
export interface StartCheckProgram {
  /** Defines `would_lead`, and `ask`, which prints `replaced`, `fine` or `unsure` about one peer, or fails if it does not answer. */
  readonly functions: string;
  /** The arguments of `ask` for each peer. The first is its name. */
  readonly peers: readonly (readonly string[])[];
}

export function getDropInPath(unit: string): string {
  return `/etc/systemd/system/${unit}.d/${dropInName}`;
}

/** Builds the script that the unit runs before the server. `ask-peers.sh` has its rule. */
export function buildCheckScript({ functions, peers }: StartCheckProgram, account: string): string {
  const owner = quoteShellArgs([account]);
  return `# Evenkeel: keeps a replaced primary from starting. To start it all the same: touch ${overrideFile}
cd /; [ "$(id -u)" != 0 ] || [ ${owner} = root ] || { runuser -u ${owner} -- /bin/sh "$0"; [ $? != ${replacedExitCode} ]; exit; }
IFS= read -r hidden <"\${0%.sh}.login"
override_file=${overrideFile} replaced_code=${replacedExitCode} grace_seconds=${peerGraceSeconds} pass_seconds=${passSeconds}
${functions}
poll_peers() {
${peers.map((peer) => `  poll ${quoteShellArgs(peer)} &`).join("\n")}
  wait
}
${askPeersScript}`;
}

/** Prints why the check would not work, or would keep the primary from starting, and exits with 0 if so. */
export function buildTrialScript({ functions, peers }: StartCheckProgram, isLeader: boolean): string {
  return `cd /; IFS= read -r hidden
${functions}
try() { said=$(ask "$@" 2>&1) ${isLeader ? '&& [ "${said%replaced}" = "$said" ] ' : ""}|| { echo "$1: $said"; exit 0; }; }
${isLeader ? "would_lead" : "! would_lead"} || { echo "its files would start it in another role"; exit 0; }
${peers.map((peer) => `try ${quoteShellArgs(peer)}`).join("\n")}
exit 1`;
}

const locate = `base=${startCheckDirectory}/$1 dropin=${getDropInPath("$1")}`;
const isLoaded = `systemctl show -p ExecStartPre "$1" | grep -qF ${startCheckDirectory}/`;

/**
 * Takes the unit, the account and a prefix for ExecStartPre as arguments, and the password and then the check on standard
 * input. systemd knows the prefix `+` from version 231. The start has no time limit, because systemd would give up on a
 * primary whose peers boot slowly, and not try again.
 */
export const installCheckScript = `set -e; umask 022; ${locate}
mkdir -p "\${base%/*}" "\${dropin%/*}"; IFS= read -r hidden
(umask 077; printf '%s\\n' "$hidden" >"$base.login"; : >"$base.pass"); chown "$2" "$base.login" "$base.pass"
cat >"$base.new"; ${buildFlushCommand('"$base.new"')}; ${buildFlushCommand('"$base.login"')}; mv "$base.new" "$base.sh"
prefix=$3; [ "$(systemctl --version | awk 'NR == 1 { print $2 + 0 }')" -ge 231 ] || prefix=
printf '%s\\n' '${dropInVersionLine}' '[Unit]' Wants=network-online.target After=network-online.target '[Service]' TimeoutStartSec=0 "ExecStartPre=$prefix/bin/sh $base.sh" >"$dropin"
${buildFlushCommand('"$dropin"')}; ${buildFlushCommand('"$(dirname "$base")"')}; systemctl daemon-reload; ${isLoaded}`;

export const removeCheckScript = `set -e; ${locate}
rm -f "$dropin"; systemctl daemon-reload; rm -f "$base.sh" "$base.login" "$base.pass"; rmdir "\${base%/*}" 2>/dev/null || :; ! ${isLoaded}`;

/** Takes the unit as its argument, and runs as the server's account. */
export const writePassScript = `echo $(cat /proc/sys/kernel/random/boot_id /proc/uptime) >"${startCheckDirectory}/$1.pass"`;
