// The server's files, and the checks that `findings.ts` uses.
import type { Cause } from "../../../../../contract/model/diagnosis";
import type { Check, CheckResult, EngineDiagnostics, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { createCause, fullHeapPattern } from "../../../shared/investigate/causes";
import { checkExit } from "../../../shared/investigate/check-exit";
import { checkLinks } from "../../../shared/investigate/check-link";
import { checkLogs, type LogSign } from "../../../shared/investigate/check-logs";
import { checkNewLogErrors } from "../../../shared/investigate/check-new-errors";
import { checkDirectories } from "../../../shared/investigate/check-paths";
import { checkProcesses } from "../../../shared/investigate/check-process";
import { refineCauses } from "../../../shared/investigate/refine";
import type { zookeeperSettings } from "../../settings";
import { findServer, type EnsembleSnapshot } from "../../snapshot";
import { listExitChecks } from "../../../shared/process/exit-checks";
import { checkDataFiles, checkServerId, explainDataGrowth, listZookeeperFiles } from "./files";
import { listLinksOfCutOffServer } from "./links";

const resync = ["zookeeper/resync-server"];

/** Other servers start with an empty heap. ZooKeeper loads all its data again, so a plain start cures nothing. */
function explainFullHeap(member: string, { quotes }: Cause): CheckResult {
  if (!quotes.some(({ text }) => fullHeapPattern.test(text))) return {};
  return { causes: [createCause("zookeeper/cause.heap-full", { member }, { recoveries: [] })] };
}

const exitCheck = refineCauses<EnsembleSnapshot>(
  checkExit({ "zookeeper/log.data-damaged": resync, "zookeeper/log.cannot-load": resync }),
  {
    "zookeeper/log.data-damaged": checkDataFiles,
    "zookeeper/log.cannot-load": checkDataFiles,
    "zookeeper/log.bad-configuration": checkServerId,
    "zookeeper/log.no-memory": (_inquiry, { member }, general) => Promise.resolve(explainFullHeap(member, general)),
  },
);

const exitChecks = listExitChecks("zookeeper", [exitCheck], {
  announcements: ["zookeeper/log.process-dies"],
});

const withoutRecovery = (): { recoveries: [] } => ({ recoveries: [] });

const joinSigns: readonly LogSign[] = [
  {
    code: "zookeeper/cause.snapshot-too-slow",
    pattern: /SocketTimeoutException/,
    within: /Learner\.syncWithLeader/,
    describe: withoutRecovery,
  },
  {
    code: "zookeeper/cause.znode-too-large",
    pattern: /Unreasonable length = (?<length>\d+)/,
    within: /Exception when (?:following|observing) the leader/,
    describe: withoutRecovery,
  },
  {
    code: "zookeeper/cause.newer-epoch",
    pattern: /Leaders epoch, \w+ is less than accepted epoch/,
    describe: (_facts, { member }) => ({ recoveries: [{ action: "zookeeper/resync-server", target: member }] }),
  },
  {
    code: "zookeeper/cause.quorum-login",
    pattern: /Authentication failed against server addr|Failed to authenticate using SASL/,
    describe: withoutRecovery,
  },
  {
    code: "zookeeper/cause.quorum-tls",
    pattern: /javax\.net\.ssl\.SSL(?:Handshake|PeerUnverified)Exception/,
    within: /QuorumCnxManager|quorum\.Learner/,
    describe: withoutRecovery,
  },
  { code: "zookeeper/cause.election-port", pattern: /java\.net\.BindException/, within: /Exception while listening/ },
];

/** Selects the running servers that are in no quorum, or only the one that the finding is about. */
export function selectWaiting({
  servers,
  snapshot,
  finding,
}: Inquiry<EnsembleSnapshot>): readonly InvestigatedServer[] {
  return servers.filter(({ member }) =>
    finding.subject.kind === "member"
      ? member === finding.subject.member
      : findServer(snapshot, member)?.memberState.kind === "waiting",
  );
}

export const joinLogCheck = checkLogs({
  of: selectWaiting,
  signs: joinSigns,
  failure: /Exception when (?:following|observing) the leader|Cannot open (?:secure )?channel|Unexpected exception/,
});
export const cutOffChecks = [checkLinks(listLinksOfCutOffServer), joinLogCheck, checkDirectories(selectWaiting)];

const slownessSigns: readonly LogSign[] = [
  { code: "zookeeper/cause.slow-fsync", pattern: /fsync-ing the write ahead log in \S{1,60} took \d+ ?ms/ },
  { code: "zookeeper/cause.pause", pattern: /Detected pause in JVM or host machine/ },
];

export const slownessChecks = [checkProcesses(), checkLogs({ signs: slownessSigns })];

/** A write waits for a majority of the voters, so any of their disks can be the cause. */
const selectAll = ({ servers }: Inquiry<EnsembleSnapshot>): readonly InvestigatedServer[] =>
  servers.toSorted((one, other) => Number(other.leads) - Number(one.leads));

export const writesStalledChecks: readonly Check<EnsembleSnapshot>[] = [
  checkProcesses(selectAll),
  checkDirectories(selectAll),
  checkLogs({ of: selectAll, signs: slownessSigns }),
];

export const connectionsRejectedChecks: readonly Check<EnsembleSnapshot>[] = [
  checkLogs({
    signs: [
      {
        code: "zookeeper/cause.client-limit",
        pattern: /Too many connections from \S{0,200}\/(?<address>\S{1,60}) - max is (?<limit>\d+)/,
      },
      { code: "zookeeper/cause.total-limit", pattern: /Too many connections max allowed is (?<limit>\d+)/ },
    ],
  }),
];

/** Older servers log neither the client nor the limit, and the finding itself says all that they tell. */
export const newErrorChecks: readonly Check<EnsembleSnapshot>[] = [
  checkNewLogErrors([
    {
      code: "zookeeper/cause.request-too-large",
      pattern:
        /A message from \S{0,200}?\/(?<address>\S{1,60}):\d+ with advertised length of (?<length>\d{1,8}) .{0,200}jute\.maxbuffer=(?<limit>\d+)/,
      describe: withoutRecovery,
    },
  ]),
];

export const zookeeperDiagnostics: EngineDiagnostics<typeof zookeeperSettings, EnsembleSnapshot> = {
  exitChecks,
  listFiles: listZookeeperFiles,
  explainContent: explainDataGrowth,
};
