// After a reboot, another process may have the PID in the postmaster.pid of a crashed server. PostgreSQL and
// pg_ctlcluster then believe that the server is running, and refuse to start it.
import { createMessage } from "../../../../../contract/i18n/message";
import type { Step } from "../../../api/recovery";
import { findHostDataDirectory, getDataDirectoryOsAccount, isInContainer } from "../reading/tools";
import type { PostgresServerSnapshot } from "../snapshot";
import { conditions } from "./conditions";

const timeoutMs = 15_000;

/** The file also keeps a new postmaster from starting beside an old backend, so it stays while any of them runs. */
const removalScript = `cd "$1" || exit 1
for p in /proc/[0-9]*; do name=; [ "$p/cwd" -ef . ] && read -r name 2>/dev/null <"$p/comm"
 case $name in postgres|postmaster) echo "Process \${p#/proc/} still uses the data directory." >&2; exit 1;; esac
done
rm -f postmaster.pid`;

/** A container has PIDs of its own, which the host's processes cannot take. */
export function planStalePidFileRemoval(server: PostgresServerSnapshot): readonly Step[] {
  const { member, node, memberConfig, liveness } = server;
  const isReused = liveness.kind === "value" && liveness.value.kind === "not-running" && liveness.value.isPidReused;
  if (isReused !== true || isInContainer(memberConfig)) return [];
  const directory = findHostDataDirectory(memberConfig);
  return [
    {
      title: createMessage("postgresql/step.remove-pid-file", { member }),
      node,
      effect: {
        kind: "run",
        command: {
          argv: ["/bin/sh", "-c", removalScript, "sh", directory],
          runAs: getDataDirectoryOsAccount(memberConfig),
        },
        essence: `rm ${directory}/postmaster.pid`,
      },
      changes: true,
      deadlineMs: timeoutMs,
      preconditions: [conditions.stopped(member)],
      postconditions: [conditions.stopped(member)],
      undo: { kind: "needless", reason: createMessage("postgresql/no-undo.pid-file") },
    },
  ];
}
