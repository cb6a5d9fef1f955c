import type { Access, LeaseAsk, LeaseState } from "../../ssh/access";
import { reasonOf } from "../../probe/run-probes";
import { leaseLivesMs, type LeaseAnswer, type LeaseParts } from "../lease/lease";
import type { LeaseHolder } from "../ports";

/** Creates the functions that send lease requests to hosts over SSH and interpret the responses. */
export function createLeaseAsks(access: Access): Pick<LeaseParts, "ask" | "awaySince"> {
  return {
    awaySince: (node) => {
      const state = access.node(node).state();
      return state.state === "broken" ? state.since : null;
    },
    ask: async (node, act, id, holder) => {
      try {
        return answerOf(node, await access.node(node).lease(leaseAsk(act, id, whoOf(holder))));
      } catch (error) {
        return { kind: "unseen", reason: reasonOf(error, node) };
      }
    },
  };
}

export function leaseAsk(act: LeaseAsk["act"], id: string, who = "-"): LeaseAsk {
  return { act, id, who, livesMs: leaseLivesMs };
}

function answerOf(node: string, state: LeaseState): LeaseAnswer {
  switch (state.kind) {
    case "held":
    case "ended":
      return { kind: state.kind };
    case "unable":
      return { kind: "unable", reason: reasonOf(state.error, node) };
    case "other":
      return { kind: "other", id: state.id, ageMs: state.ageMs, holder: holderOf(state), stuck: state.stuck };
  }
}

/**
 * The maximum length of each field, in characters. In any alphabet, the fields together fit in the host's lease record.
 */
const longest = { runId: 40, operator: 40, desktop: 40, action: 80, cluster: 40 } as const;
const fields = ["runId", "operator", "desktop", "action", "cluster"] as const;

/** Encodes the lease holder as a single ASCII token, regardless of the characters in its names. */
export function whoOf(holder: LeaseHolder): string {
  const words = fields.map((field) => Array.from(holder[field]).slice(0, longest[field]).join(""));
  return Buffer.from(words.join("\n")).toString("base64url");
}

/**
 * Decodes the lease holder. Any account on the host can write a lease record, so this is for display only. If the
 * record names no operator, the writer's UID is shown.
 */
export function holderOf({ who, account }: Pick<LeaseState & { kind: "other" }, "who" | "account">): LeaseHolder {
  const words = Buffer.from(who, "base64url").toString("utf8").split("\n");
  const [runId = "", operator = "", desktop = "", action = "", cluster = ""] =
    words.length === fields.length ? words : [];
  const unnamed = `uid ${account}`;
  return {
    runId,
    operator: operator || unnamed,
    desktop: desktop || "?",
    action: action || "?",
    cluster: cluster || "?",
  };
}
