import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import { findDaemon, type HdfsSnapshot } from "../snapshot";

/**
 * The recovery actions that affect only the NameNodes of one nameservice, and are therefore safe in a federated
 * cluster.
 */
const nameserviceLocalActions = [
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

/**
 * Wraps a recovery action so that, in a federated cluster, it refuses to change a running DataNode or JournalNode.
 * Those daemons also serve other nameservices, whose health the action does not check.
 */
export function blockUnsafeFederatedRecovery(recovery: RecoveryAction<HdfsSnapshot>): RecoveryAction<HdfsSnapshot> {
  if (nameserviceLocalActions.includes(recovery.action) || recovery.ordersStarts) return recovery;
  const isFederated = ({ daemons }: HdfsSnapshot): boolean =>
    daemons.some(({ memberConfig }) => memberConfig.settings.otherNameNodes !== "");
  const refusal = createMessage("hdfs/shared-with-nameservices");
  if (recovery.action !== "hdfs/restart-daemon")
    return {
      ...recovery,
      blockers: (now, options) => (isFederated(now) ? [refusal] : recovery.blockers(now, options)),
    };
  const isSharedAndRunning = (now: HdfsSnapshot, member: string): boolean => {
    const daemon = findDaemon(now, member);
    return (
      (daemon?.kind === "datanode" || daemon?.kind === "journalnode") &&
      daemon.memberConfig.settings.otherNameNodes !== "" &&
      !["stopped", "hung"].includes(daemon.memberState.kind)
    );
  };
  return {
    ...recovery,
    targets: (now) =>
      recovery.targets(now).map((one) => (isSharedAndRunning(now, one.target) ? { ...one, blockers: [refusal] } : one)),
  };
}
