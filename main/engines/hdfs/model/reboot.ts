import { createMessage } from "../../../../contract/i18n/message";
import { toRemarks, type RebootInspection } from "../../api/reboot";
import type { PlanLookup } from "../../api/recovery";
import { lookUpDirectories } from "../recovery/safety/directories";
import { hdfsFileChecks } from "../recovery/safety/start-files";
import { findDaemon, type HdfsSnapshot } from "../snapshot";

export function inspectHdfsReboot(snapshot: HdfsSnapshot, member: string, lookUp: PlanLookup): RebootInspection {
  const { remarks = [] } = hdfsFileChecks.inspectReboot(snapshot, member, lookUp);
  const daemon = findDaemon(snapshot, member);
  if (daemon === null || daemon.kind === "zkfc" || daemon.kind === "secondarynamenode")
    return { remarks, keepsNoData: true };
  const found = lookUpDirectories(daemon, lookUp);
  if (found === null)
    return { remarks: [...remarks, ...toRemarks("unread", createMessage("safety/start.data-unread", { member }))] };
  const directories = found.map(({ path }) => path);
  if (found.some(({ clusterId }) => clusterId !== null)) return { remarks, directories };
  const moved = createMessage("prediction/boot.other-directory", { member, paths: directories.join(", ") });
  return { remarks: [...remarks, ...toRemarks("returns-empty", moved)] };
}
