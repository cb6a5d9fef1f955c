import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Effect, PlannedSteps, RecoveryAction, Step } from "../../engine";
import { layout, nothingToDo } from "../../shared/member-process";
import type { JournalMark } from "../journal-node";
import { journalOf, rpcLogin } from "../settings";
import {
  activeAmong,
  activeOf,
  isEmptied,
  journalsInSync,
  type HdfsSnapshot,
  type JournalNode,
  type NameNode,
} from "../snapshot";
import { dfsAdmin } from "./admin";
import { checks, holds } from "./conditions";

/** JournalNode metrics can be up to ten seconds old. */
const deadlineMs = 60_000;

/**
 * Builds a step that starts a new edit log segment, like `hdfs dfsadmin -rollEdits`. A JournalNode can rejoin only at
 * the start of a segment.
 */
export function beginSegment(active: NameNode, taker: string): Step {
  const { member } = active;
  return {
    ...roll(active),
    title: sentence("hdfs/step.rollEdits", { member, taker }),
    // Without a JournalNode quorum, rolling the edit log would shut the NameNode down.
    preconditions: [holds.active(member), holds.safeModeOff(member), holds.journalsWithout(taker)],
    postconditions: [holds.takesWrites(taker)],
  };
}

/**
 * Rolls the edit log, so that out-of-sync JournalNodes receive writes again and the standby can read all transactions
 * so far.
 */
export const rollEdits: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/roll-edits",
  risk: "R1",
  answers: ["hdfs/JournalNodesSkipped"],
  verifyWithinMs: 60_000,

  objections: (snapshot) => {
    const active = activeOf(snapshot);
    if (active === null) return [sentence("hdfs/no-one-active")];
    return [
      checks.active(snapshot, active),
      checks.safeModeOff(snapshot, active),
      checks.journalMajority(snapshot),
    ].filter((one) => one !== null);
  },
  targets: (snapshot) => activeAmong(snapshot).map(({ member }) => ({ target: member, objections: [] })),

  plan: (snapshot, target) => {
    const active = activeOf(snapshot);
    if (active?.answer.kind !== "value") return nothingToDo;
    const step: Step = {
      ...roll(active),
      title: sentence("hdfs/roll-edits.on", { target }),
      preconditions: [holds.active(target), holds.safeModeOff(target), holds.journalMajority()],
      postconditions: [holds.rolled({ member: target, after: active.answer.value.rollsAsked })],
    };
    return { steps: [step], warnings: [], assumptions: layout("hdfs", snapshot.nameNodes), goal: step.postconditions };
  },
};

function roll({ node, site }: NameNode): Omit<Step, "title" | "preconditions" | "postconditions"> {
  return {
    node,
    effect: dfsAdmin(site, { method: "rollEdits" }, "-rollEdits"),
    changes: true,
    deadlineMs,
    undo: { kind: "needless", reason: sentence("hdfs/no-undo.segment") },
  };
}

/** Returns the reason why the edit log cannot be rolled to bring this JournalNode back in sync, or null. */
export function whyNoSegment(snapshot: HdfsSnapshot, taker: string): Sentence | null {
  const active = activeOf(snapshot);
  if (active === null) return sentence("hdfs/no-one-active");
  return checks.safeModeOff(snapshot, active) ?? checks.journalsWithout(snapshot, { member: taker });
}

/**
 * Formats a JournalNode that lost its data, using the storage info of the other JournalNodes. The JournalNode refuses
 * if it still has any data.
 */
export const renewJournal: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/renew-journal",
  risk: "R2",
  answers: ["hdfs/JournalEmpty"],
  verifyWithinMs: 60_000,

  objections: (snapshot) => (snapshot.journalNodes.some(isEmptied) ? [] : [sentence("hdfs/no-journal-empty")]),
  targets: (snapshot) =>
    snapshot.journalNodes.filter(isEmptied).map(({ member, site }) => {
      // Kerberos requires the `hdfs` command, which cannot format a single JournalNode.
      if (site.settings.kerberos) return { target: member, objections: [sentence("hdfs/needs-ticket")] };
      const reason = whyNoSegment(snapshot, member) ?? (markOf(snapshot) === null ? sentence("hdfs/no-mark") : null);
      return { target: member, objections: reason === null ? [] : [reason] };
    }),
  plan: planned,
};

function planned(snapshot: HdfsSnapshot, target: string): PlannedSteps {
  const journalNode = snapshot.journalNodes.find(({ member }) => member === target);
  const active = activeOf(snapshot);
  const mark = markOf(snapshot);
  if (journalNode === undefined || mark === null || active?.answer.kind !== "value") return nothingToDo;
  const { blockPoolId, version } = active.answer.value;
  if (version === null) return { ...nothingToDo, objections: [sentence("discover/version-unknown")] };
  const formatted: Step = {
    title: sentence("hdfs/step.format", { member: target }),
    node: journalNode.node,
    effect: format(journalNode, { ...mark, blockPoolId, version }),
    changes: true,
    deadlineMs,
    preconditions: [holds.emptied(target), holds.active(active.member), holds.journalsWithout(target)],
    postconditions: [holds.runs(target), holds.formatted(target)],
    undo: { kind: "needless", reason: sentence("hdfs/no-undo.formatted", { member: target }) },
  };
  return {
    steps: [formatted, beginSegment(active, target)],
    warnings: [sentence("hdfs/warning.history", { member: target })],
    assumptions: layout("hdfs", snapshot.nameNodes),
    goal: [holds.formatted(target), holds.takesWrites(target)],
  };
}

/** Returns the storage info shared by all in-sync JournalNodes; null if they disagree or none reports it. */
function markOf(snapshot: HdfsSnapshot): JournalMark | null {
  const marks = journalsInSync(snapshot).map(({ answer }) => (answer.kind === "value" ? answer.value.mark : null));
  const [first = null, ...others] = marks;
  return others.every((one) => JSON.stringify(one) === JSON.stringify(first)) ? first : null;
}

/** Builds the format RPC that a NameNode sends to its JournalNodes when a file system is created. */
function format(
  { site }: JournalNode,
  mark: JournalMark & { readonly blockPoolId: string; readonly version: string },
): Effect {
  const storage = {
    // The negative layout version is sent as an unsigned 32-bit integer (two's complement).
    1: mark.layoutVersion + 2 ** 32,
    2: mark.namespaceId,
    3: mark.clusterId,
    4: mark.createdAt,
  };
  return {
    kind: "hadoop",
    login: rpcLogin(site),
    protocol: "org.apache.hadoop.hdfs.qjournal.protocol.QJournalProtocol",
    method: "format",
    request: {
      1: { 1: journalOf(site) },
      2: { 1: mark.version, 2: 0, 3: mark.blockPoolId, 4: storage, 5: mark.version },
      // The force flag is off, so a JournalNode that has data rejects the request.
      4: 0,
    },
  };
}
