import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import type { Offline } from "../offline";
import { placementText } from "../placement";
import { nameOf, serverIn, speakerIn, type KafkaSnapshot } from "../snapshot";
import { toldOf } from "../told";
import { checks, holds } from "./judges";
import { electCall, electMs } from "./steps";

/** The target that selects all topics. `*` is not a valid topic name. */
const everyTopic = "*";

/**
 * Elects out-of-sync replicas as leaders of a topic's offline partitions. Messages that those replicas lack are lost
 * permanently, even if the old leader comes back.
 */
export const electUnclean: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/elect-unclean",
  risk: "R3",
  // This action is never suggested for a finding, because the operator must choose which topic may lose messages.
  answers: [],
  verifyWithinMs: 30_000,

  objections: ({ layout, offline }) => {
    if (layout === null) return [sentence("kafka/partitions-untold")];
    return offline.length === 0 ? [sentence("kafka/none-offline")] : [];
  },
  targets: (snapshot) => {
    const topics = [...new Set(snapshot.offline.map(({ topic }) => topic))];
    return [...topics, ...(topics.length > 1 ? [everyTopic] : [])].map((target) => ({
      target,
      objections: objectionsTo(snapshot, offlineOf(snapshot, target).filter(hasCopy)),
    }));
  },

  plan: (snapshot, target) => {
    const speaker = speakerIn(snapshot);
    if (speaker === null) return nothingToDo;
    const elected = offlineOf(snapshot, target).filter(hasCopy);
    const left = offlineOf(snapshot, target).filter((one) => !hasCopy(one));
    const heirs = elected.map((one) => ({ ...one, replicas: one.copies.slice(0, 1).map(({ id }) => id) }));
    const facts = { count: elected.length, placement: placementText(heirs) };
    const holders = holdersOf(snapshot, elected);
    const assumptions = [holds.wouldLead(facts), ...holders.map((member) => holds.notComingBack(member))];
    return {
      steps: [
        {
          title: sentence("kafka/step.elect-unclean", toldOf(elected)),
          node: speaker.node,
          effect: electCall(speaker, elected, "unclean"),
          changes: true,
          deadlineMs: electMs,
          preconditions: assumptions,
          postconditions: [holds.online(facts)],
          undo: { kind: "none", reason: sentence("kafka/no-undo.unclean") },
        },
      ],
      warnings: [
        ...holders
          .filter((member) => (serverIn(snapshot, member)?.standing.kind ?? "unseen") === "unseen")
          .map((member) => sentence("kafka/warning.holder-unseen", { member })),
        ...lossOf(elected),
        ...(elected.some(({ topic }) => topic.startsWith("__")) ? [sentence("kafka/warning.internal-topics")] : []),
        sentence("kafka/warning.start-instead", { members: holders.join(", ") }),
        ...(left.length === 0 ? [] : [sentence("kafka/warning.stay-offline", toldOf(left))]),
      ],
      assumptions,
      goal: [holds.online(facts)],
    };
  },
};

const hasCopy = ({ copies }: Offline): boolean => copies.length > 0;

const offlineOf = ({ offline }: KafkaSnapshot, target: string): readonly Offline[] =>
  offline.filter(({ topic }) => target === everyTopic || topic === target);

function holdersOf(snapshot: KafkaSnapshot, offline: readonly Offline[]): readonly string[] {
  return [...new Set(offline.flatMap(({ eligible }) => eligible))].map((id) => nameOf(snapshot, id));
}

function objectionsTo(snapshot: KafkaSnapshot, elected: readonly Offline[]): readonly Sentence[] {
  if (elected.length === 0) return [sentence("kafka/no-copy-runs")];
  const untold = elected.filter(({ eligible }) => eligible.length === 0);
  if (untold.length > 0) return [sentence("kafka/eligible-untold", toldOf(untold))];
  return holdersOf(snapshot, elected).flatMap((member) => checks.notComingBack(snapshot, { member }) ?? []);
}

/**
 * Builds the data loss warnings. The count is a lower bound, because writes after the old leader's last known offset
 * are unknown. An election is therefore never described as lossless.
 */
function lossOf(elected: readonly Offline[]): readonly Sentence[] {
  const lostOf = ({ knownEnd, copies: [heir] }: Offline): number => Math.max(0, knownEnd - (heir?.end ?? Infinity));
  const counted = elected.filter((one) => lostOf(one) > 0);
  const uncounted = elected.filter((one) => lostOf(one) === 0);
  const messages = counted.reduce((sum, one) => sum + lostOf(one), 0);
  const shorter = elected.filter(({ copies }) => copies.some(({ end }) => (end ?? 0) > (copies[0]?.end ?? Infinity)));
  return [
    counted.length === 0 ? null : sentence("kafka/warning.loses", { messages, ...toldOf(counted) }),
    uncounted.length === 0 ? null : sentence("kafka/warning.loses-unknown", toldOf(uncounted)),
    shorter.length === 0 ? null : sentence("kafka/warning.shorter-copy", toldOf(shorter)),
  ].filter((one) => one !== null);
}
