import { createMessage } from "../../../../../contract/i18n/message";
import { toRemarks, type RebootInspection } from "../../../api/reboot";
import { listTablespaceDirectories, remarkOnConfiguration } from "../../server/model/reboot";
import { findMember, isPaused, type PatroniSnapshot } from "../snapshot";

/** Patroni assigns the role and writes the replication settings at each start. */
export function inspectPatroniReboot(snapshot: PatroniSnapshot, member: string): RebootInspection {
  const server = findMember(snapshot, member);
  if (server === null) return {};
  return {
    directories: listTablespaceDirectories(server),
    remarks: [
      ...remarkOnConfiguration(server),
      ...toRemarks("returns-changed", isPaused(snapshot) ? createMessage("prediction/boot.paused") : null),
    ],
  };
}
