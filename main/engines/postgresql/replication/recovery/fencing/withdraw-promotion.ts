import type { Command } from "../../../../../remote/ssh/access";
import { getSyncStandbyCommitRequirement } from "../../model/commits";
import type { PostgresServerSnapshot } from "../../snapshot";
import { findHostDataDirectory, findServerProcessesFunction, getDataDirectoryOsAccount } from "../../reading/tools";

/**
 * A request to promote lives only in the file `promote` and in the memory of the server, and the startup process removes
 * standby.signal before the first write. So the script freezes that process, gives up if the signal file is gone, and
 * otherwise ends the server. Killing the checkpointer first makes the postmaster start over instead of exiting.
 */
const script = `data=$1; read -r mode; said=$(cat); cd / || exit
${findServerProcessesFunction}
await_exit() { n=0; for pid; do while [ "/proc/$pid/cwd" -ef "$data" ]; do [ $((n += 1)) -le 100 ] || return; sleep 0.1; done; done; }
is_standby() { [ -e "$data/standby.signal" ] && [ ! -e "$data/promote" ]; }
case $said in *"could not create promote signal file"*|*"cannot promote server"*|*"PID file"*) is_standby; exit ;; esac
startup=$(processes startup); [ -z "$startup" ] || kill -STOP $startup; sleep 0.1; rm -f "$data/promote"
is_standby || { [ -z "$startup" ] || kill -CONT $startup; exit 1; }
helper=$(processes checkpointer)
if [ "$mode" = restart ] && [ -n "$startup" ] && kill -KILL $helper && sleep 1 && [ ! -e "/proc/$helper" ]
then ended=$startup; else ended=$(processes); fi
[ -n "$ended" ] || ! grep -qs post "/proc/$(head -n 1 "$data/postmaster.pid")/comm" || exit
[ -z "$ended" ] || kill -KILL $ended; await_exit $ended && is_standby && echo "The promotion was withdrawn."`;

/**
 * Builds the command that makes sure that a failed promotion can never finish. The standby stays stopped, which lets the old
 * primary start at once, unless that primary's commits may wait for it. The command runs on the host, as a container may be gone.
 */
export function buildWithdrawPromotionCommand(
  { memberConfig }: PostgresServerSnapshot,
  { state }: PostgresServerSnapshot,
): Command {
  const isAwaited = state.kind === "value" && getSyncStandbyCommitRequirement(state.value) !== null;
  return {
    argv: ["/bin/sh", "-c", script, "sh", findHostDataDirectory(memberConfig)],
    runAs: getDataDirectoryOsAccount(memberConfig),
    stdin: isAwaited ? "restart\n" : "stop\n",
  };
}
