// The checks that several findings of a PostgreSQL server share.
import { readFacts } from "../../../../../../contract/i18n/facts";
import type { BackupStateFacts } from "../../../../../../contract/model/finding-facts";
import type { Check, Inquiry, InvestigatedServer } from "../../../../api/investigation";
import { selectLeaders, selectSubject } from "../../../../shared/investigate/causes";
import { checkBackupJob } from "../../../../shared/investigate/check-backup";
import { checkDirectories } from "../../../../shared/investigate/check-paths";
import { checkArchiver } from "./archiving";
import type { PostgresTopology } from "./server";
import { checkReceiverLog, checkUpstreamLink } from "./streaming";

export function selectStandbys({ servers }: Inquiry<unknown>): readonly InvestigatedServer[] {
  return servers.filter(({ leads, isStopped }) => !leads && !isStopped);
}

export function listStreamingChecks<S>(topology: PostgresTopology<S>, select = selectSubject): readonly Check<S>[] {
  return [checkUpstreamLink(topology, select), checkReceiverLog(topology, select), checkDirectories(select)];
}

export function listSlowLinkChecks<S>(topology: PostgresTopology<S>): readonly Check<S>[] {
  return [checkUpstreamLink(topology), checkDirectories<S>()];
}

/** A backup that has timed out waiting for its WAL reports only that. The archiver knows why. */
export function listBackupChecks<S>(topology: PostgresTopology<S>): readonly Check<S>[] {
  const checkAwaitedWal: Check<S> = (inquiry) =>
    /not archived before|archive_command/.test(readFacts<BackupStateFacts>(inquiry.finding.facts).error ?? "")
      ? checkArchiver(topology, selectLeaders)(inquiry)
      : Promise.resolve({});
  return [checkAwaitedWal, checkBackupJob];
}
