import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryStepCommand, PlannedSteps, RecoveryAction, Step, PlanLookup } from "../../api/recovery";
import { buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import type { JournalStorageInfo } from "../reading/journal-node";
import { getJournalId, buildHdfsRpcLogin } from "../settings";
import {
  listActiveNameNodes,
  findActiveNameNode,
  isJournalUnformatted,
  listInSyncJournalNodes,
  type HdfsSnapshot,
  type JournalNode,
  type NameNode,
} from "../snapshot";
import { buildDfsAdminOperation } from "./admin";
import { checks, conditions } from "./conditions";
import { listUnmountedBlockers } from "./safety/start";

/** The timeout of a JournalNode recovery step. It allows for JournalNode metrics being up to ten seconds old. */
const deadlineMs = 60_000;

/**
 * Builds a step that brings the JournalNode `taker` back in sync by starting a new edit log segment, like `hdfs
 * dfsadmin -rollEdits`. A JournalNode can rejoin only at the start of a segment.
 */
export function buildJournalResyncStep(active: NameNode, targetMember: string): Step {
  const { member } = active;
  return {
    ...buildRollEditsStep(active),
    title: createMessage("hdfs/step.rollEdits", { member, taker: targetMember }),
    // Roll the edit log only if the other JournalNodes form a quorum (the `journalsWithout` condition). Without a
    // quorum, rolling the log would shut the NameNode down.
    preconditions: [
      conditions.active(member),
      conditions.safeModeOff(member),
      conditions.journalsWithout(targetMember),
    ],
    postconditions: [conditions.takesWrites(targetMember)],
  };
}

/**
 * Rolls the edit log, so that out-of-sync JournalNodes receive writes again and the standby can read all transactions
 * so far.
 */
export const rollEdits: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/roll-edits",
  baseEffect: "change",
  answers: ["hdfs/JournalNodesSkipped"],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => {
    const active = findActiveNameNode(snapshot);
    if (active === null) return [createMessage("hdfs/no-one-active")];
    return [
      checks.active(snapshot, active),
      checks.safeModeOff(snapshot, active),
      checks.journalMajority(snapshot),
    ].filter((one) => one !== null);
  },
  targets: (snapshot) => listActiveNameNodes(snapshot).map(({ member }) => ({ target: member, blockers: [] })),

  plan: (snapshot, target) => {
    const active = findActiveNameNode(snapshot);
    if (active?.answer.kind !== "value") return emptyRecoveryPlan;
    const step: Step = {
      ...buildRollEditsStep(active),
      title: createMessage("hdfs/roll-edits.on", { target }),
      preconditions: [conditions.active(target), conditions.safeModeOff(target), conditions.journalMajority()],
      postconditions: [conditions.rolled({ member: target, after: active.answer.value.manualRollCount })],
    };
    return {
      steps: [step],
      warnings: [],
      assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
      goal: step.postconditions,
    };
  },
};

function buildRollEditsStep({
  node,
  memberConfig,
}: NameNode): Omit<Step, "title" | "preconditions" | "postconditions"> {
  return {
    node,
    effect: buildDfsAdminOperation(memberConfig, { method: "rollEdits" }, "-rollEdits"),
    changes: true,
    deadlineMs,
    undo: { kind: "needless", reason: createMessage("hdfs/no-undo.segment") },
  };
}

/** Returns the reason why the edit log cannot be rolled to bring this JournalNode back in sync, or null. */
export function findRollEditsBlocker(snapshot: HdfsSnapshot, member: string): Message | null {
  const active = findActiveNameNode(snapshot);
  if (active === null) return createMessage("hdfs/no-one-active");
  return checks.safeModeOff(snapshot, active) ?? checks.journalsWithout(snapshot, { member });
}

/**
 * Formats a JournalNode that lost its data, using the storage info of the other JournalNodes. The JournalNode refuses
 * if it still has any data.
 */
export const reformatJournalNode: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/renew-journal",
  baseEffect: "interruption",
  answers: ["hdfs/JournalEmpty"],
  verifyWithinMs: 60_000,

  blockers: (snapshot) =>
    snapshot.journalNodes.some(isJournalUnformatted) ? [] : [createMessage("hdfs/no-journal-empty")],
  targets: (snapshot) =>
    snapshot.journalNodes.filter(isJournalUnformatted).map(({ member, memberConfig }) => {
      // Reformatting is refused with Kerberos. Evenkeel's direct RPC cannot authenticate, and the `hdfs` command has no
      // way to format a single JournalNode.
      if (memberConfig.settings.kerberos) return { target: member, blockers: [createMessage("hdfs/needs-ticket")] };
      const reason =
        findRollEditsBlocker(snapshot, member) ??
        (findAgreedStorageInfo(snapshot) === null ? createMessage("hdfs/no-mark") : null);
      return { target: member, blockers: reason === null ? [] : [reason] };
    }),
  plan: (snapshot, target, _options, lookUp) => planJournalFormat(snapshot, target, lookUp),
};

function planJournalFormat(snapshot: HdfsSnapshot, target: string, lookUp?: PlanLookup): PlannedSteps {
  const journalNode = snapshot.journalNodes.find(({ member }) => member === target);
  const active = findActiveNameNode(snapshot);
  const mark = findAgreedStorageInfo(snapshot);
  if (journalNode === undefined || mark === null || active?.answer.kind !== "value") return emptyRecoveryPlan;
  const { blockPoolId, version } = active.answer.value;
  if (version === null) return { ...emptyRecoveryPlan, blockers: [createMessage("discover/version-unknown")] };
  const formatStep: Step = {
    title: createMessage("hdfs/step.format", { member: target }),
    node: journalNode.node,
    effect: buildFormatEffect(journalNode, { ...mark, blockPoolId, version }),
    changes: true,
    deadlineMs,
    preconditions: [conditions.emptied(target), conditions.active(active.member), conditions.journalsWithout(target)],
    postconditions: [conditions.runs(target), conditions.formatted(target)],
    undo: { kind: "needless", reason: createMessage("hdfs/no-undo.formatted", { member: target }) },
  };
  return {
    steps: [formatStep, buildJournalResyncStep(active, target)],
    blockers: listUnmountedBlockers(journalNode, lookUp),
    warnings: [createWarning("hdfs/warning.history", [], { member: target })],
    assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
    goal: [conditions.formatted(target), conditions.takesWrites(target)],
  };
}

/** Returns the storage info shared by all in-sync JournalNodes; null if they disagree or none reports it. */
function findAgreedStorageInfo(snapshot: HdfsSnapshot): JournalStorageInfo | null {
  const storageInfos = listInSyncJournalNodes(snapshot).map(({ answer }) =>
    answer.kind === "value" ? answer.value.mark : null,
  );
  const [first = null, ...others] = storageInfos;
  return others.every((one) => JSON.stringify(one) === JSON.stringify(first)) ? first : null;
}

/** Builds the format RPC that a NameNode sends to its JournalNodes when a file system is created. */
function buildFormatEffect(
  { memberConfig }: JournalNode,
  mark: JournalStorageInfo & { readonly blockPoolId: string; readonly version: string },
): RecoveryStepCommand {
  const storage = {
    // The negative layout version is sent as an unsigned 32-bit integer (two's complement).
    1: mark.layoutVersion + 2 ** 32,
    2: mark.namespaceId,
    3: mark.clusterId,
    4: mark.createdAt,
  };
  return {
    kind: "hadoop",
    login: buildHdfsRpcLogin(memberConfig),
    protocol: "org.apache.hadoop.hdfs.qjournal.protocol.QJournalProtocol",
    method: "format",
    request: {
      1: { 1: getJournalId(memberConfig) },
      2: { 1: mark.version, 2: 0, 3: mark.blockPoolId, 4: storage, 5: mark.version },
      // Field 4 is the force flag. It is off, so a JournalNode that has data rejects the request.
      4: 0,
    },
  };
}
