import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { daemonIn, type HdfsSnapshot } from "../snapshot";

/** These concern one nameservice's own NameNodes. */
const withinNameservice = [
  "failover",
  "make-active",
  "force-active",
  "take-over",
  "leave-safe-mode",
  "save-namespace",
  "roll-edits",
  "bootstrap-standby",
  "check-files",
].map((name) => `hdfs/${name}`);

/** With federation, DataNodes and JournalNodes also serve nameservices that this snapshot does not show, so no running one is changed. */
export function limitInFederation(recovery: RecoveryAction<HdfsSnapshot>): RecoveryAction<HdfsSnapshot> {
  if (withinNameservice.includes(recovery.action)) return recovery;
  const isFederated = ({ daemons }: HdfsSnapshot): boolean =>
    daemons.some(({ site }) => site.settings.otherNameNodes !== "");
  const refusal = sentence("hdfs/shared-with-nameservices");
  if (recovery.action !== "hdfs/restart-daemon")
    return { ...recovery, objections: (now) => (isFederated(now) ? [refusal] : recovery.objections(now)) };
  const isSharedAndRunning = (now: HdfsSnapshot, member: string): boolean => {
    const daemon = daemonIn(now, member);
    return (
      (daemon?.kind === "datanode" || daemon?.kind === "journalnode") &&
      daemon.site.settings.otherNameNodes !== "" &&
      !["stopped", "hung"].includes(daemon.standing.kind)
    );
  };
  return {
    ...recovery,
    targets: (now) =>
      recovery
        .targets(now)
        .map((one) => (isSharedAndRunning(now, one.target) ? { ...one, objections: [refusal] } : one)),
  };
}
