import type { Access, LeaseAsk, LeaseState } from "../../ssh/access";
import { reasonOf } from "../../probe/run-probes";
import { leaseLivesMs, type LeaseAnswer, type LeaseParts } from "../lease/lease";
import type { LeaseHolder } from "../ports";

/** What a host is told of a lease, and makes of it. */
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

/** In characters; all of them in any script fit into what a host keeps. */
const longest = { runId: 40, operator: 40, desktop: 40, action: 80, cluster: 40 } as const;
const fields = ["runId", "operator", "desktop", "action", "cluster"] as const;

/** One word of ASCII, whatever the names are. */
export function whoOf(holder: LeaseHolder): string {
  const words = fields.map((field) => Array.from(holder[field]).slice(0, longest[field]).join(""));
  return Buffer.from(words.join("\n")).toString("base64url");
}

/** Any account of the host can write an entry: what it says is shown and never believed, and the account is told where it says nothing. */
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
