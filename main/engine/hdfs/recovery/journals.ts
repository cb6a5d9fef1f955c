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

/** What a JournalNode measures is up to ten seconds old. */
const deadlineMs = 60_000;

/** A JournalNode is given transactions from the beginning of a segment on: this begins one, as `hdfs dfsadmin -rollEdits` does. */
export function beginSegment(active: NameNode, taker: string): Step {
  const { member } = active;
  return {
    ...roll(active),
    title: sentence("hdfs/step.rollEdits", { member, taker }),
    // With fewer the NameNode would end itself at it.
    preconditions: [holds.active(member), holds.safeModeOff(member), holds.journalsWithout(taker)],
    postconditions: [holds.takesWrites(taker)],
  };
}

/** The same for its own sake: JournalNodes that were left out are written to again, and the standby can read all that was written. */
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

/** Why no segment can be begun for the sake of this JournalNode. */
export function whyNoSegment(snapshot: HdfsSnapshot, taker: string): Sentence | null {
  const active = activeOf(snapshot);
  if (active === null) return sentence("hdfs/no-one-active");
  return checks.safeModeOff(snapshot, active) ?? checks.journalsWithout(snapshot, { member: taker });
}

/** Gives a JournalNode that lost its data an empty journal, marked as those of the others are. It refuses where it finds any data. */
export const renewJournal: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/renew-journal",
  risk: "R2",
  answers: ["hdfs/JournalEmpty"],
  verifyWithinMs: 60_000,

  objections: (snapshot) => (snapshot.journalNodes.some(isEmptied) ? [] : [sentence("hdfs/no-journal-empty")]),
  targets: (snapshot) =>
    snapshot.journalNodes.filter(isEmptied).map(({ member, site }) => {
      // No command formats one JournalNode alone.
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

/** The mark that all JournalNodes have which hold what was written last; null where they differ, or none tells it. */
function markOf(snapshot: HdfsSnapshot): JournalMark | null {
  const marks = journalsInSync(snapshot).map(({ answer }) => (answer.kind === "value" ? answer.value.mark : null));
  const [first = null, ...others] = marks;
  return others.every((one) => JSON.stringify(one) === JSON.stringify(first)) ? first : null;
}

/** As a NameNode tells it to its JournalNodes when a file system is made. */
function format(
  { site }: JournalNode,
  mark: JournalMark & { readonly blockPoolId: string; readonly version: string },
): Effect {
  const storage = {
    // A negative number goes as the four bytes that it has in memory.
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
      // Without force: one that has data refuses.
      4: 0,
    },
  };
}
