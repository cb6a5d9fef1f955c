import type { SshConnectionPool, LeaseRequest, LeaseState } from "../../../remote/ssh/access";
import { describeProbeError } from "../../../remote/probe/run-probes";
import { leaseTtlMs, type LeaseResponse, type LeaseDeps } from "../lease/lease";
import type { LeaseHolder } from "../ports";

/** Creates the functions that send lease requests to hosts over SSH and interpret the responses. */
export function createSshLeaseClient(access: SshConnectionPool): Pick<LeaseDeps, "ask" | "getUnreachableSince"> {
  return {
    getUnreachableSince: (node) => {
      const state = access.node(node).state();
      return state.state === "broken" ? state.since : null;
    },
    ask: async (node, operation, id, holder) => {
      try {
        return toLeaseResponse(
          node,
          await access.node(node).lease(buildLeaseRequest(operation, id, encodeLeaseHolder(holder))),
        );
      } catch (error) {
        return { kind: "unseen", reason: describeProbeError(error, node) };
      }
    },
  };
}

export function buildLeaseRequest(operation: LeaseRequest["act"], id: string, holder = "-"): LeaseRequest {
  return { act: operation, id, who: holder, livesMs: leaseTtlMs };
}

function toLeaseResponse(node: string, state: LeaseState): LeaseResponse {
  switch (state.kind) {
    case "held":
    case "ended":
      return { kind: state.kind };
    case "unable":
      return { kind: "unable", reason: describeProbeError(state.error, node) };
    case "other":
      return { kind: "other", id: state.id, ageMs: state.ageMs, holder: decodeLeaseHolder(state), stuck: state.stuck };
  }
}

/**
 * The maximum length, in characters, of each field that identifies a lease holder. The limits keep the lease record
 * within its size limit even for multi-byte text.
 */
const maxFieldLengths = { runId: 40, operator: 40, desktop: 40, action: 80, cluster: 40 } as const;
const holderFields = ["runId", "operator", "desktop", "action", "cluster"] as const;

/** Encodes the lease holder as a single ASCII token, regardless of the characters in its names. */
function encodeLeaseHolder(holder: LeaseHolder): string {
  const values = holderFields.map((field) => Array.from(holder[field]).slice(0, maxFieldLengths[field]).join(""));
  return Buffer.from(values.map((one) => one.replaceAll("\n", " ")).join("\n")).toString("base64url");
}

/**
 * Decodes the details of who holds a lease. Any account on the host can write these details, so use them for display
 * only. If no operator is named, the UID of the account that wrote the lease is shown.
 */
function decodeLeaseHolder({ who, account }: Pick<LeaseState & { kind: "other" }, "who" | "account">): LeaseHolder {
  const values = Buffer.from(who, "base64url").toString("utf8").split("\n");
  const [runId = "", operator = "", desktop = "", action = "", cluster = ""] =
    values.length === holderFields.length ? values : [];
  const unnamed = `uid ${account}`;
  return {
    runId,
    operator: operator || unnamed,
    desktop: desktop || "?",
    action: action || "?",
    cluster: cluster || "?",
  };
}
