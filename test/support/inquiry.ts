// Runs an engine's investigations on a recorded cluster, with the logs and responses that a test supplies.
import { createMessage } from "../../contract/i18n/message";
import { diagnose } from "../../main/monitor/investigate/diagnose";
import { findInvestigation } from "../../main/monitor/investigate/find-investigation";
import { parseLogLines } from "../../main/monitor/logs/explain-lines";
import { parseProbeResponse } from "../../main/remote/probe/run-probes";

const zone = [{ fromMs: 0, offsetMs: 0, name: "UTC" }];

export function parseLog(engine, member, text) {
  const origin = { member, node: member, kind: "file", clockOffsetMs: 0, zone };
  return engine.open(({ health }) => parseLogLines(text, health.logs, origin));
}

export function createServer(member, rest = {}) {
  const files = { directories: [], configuration: [] };
  const state = { leads: false, isStopped: false, isReachable: true, bootedAtMs: null };
  return { member, node: member, ...state, control: "", account: "", files, ...rest };
}

/**
 * `logs` has each member's log text, or the message why it cannot be read. `respond` returns the raw response to a probe's
 * query; without one, the read fails.
 */
export function createInquiry(engine, finding, { servers, snapshot = null, logs = {}, ...world }) {
  const inquiry = {
    finding: { explainedBy: null, facts: {}, firstSeenAt: 0, ...finding },
    snapshot,
    servers,
    nowMs: 0,
    read: (node, probe) => {
      const raw = world.respond?.(probe.ask, node);
      if (raw === undefined) return Promise.resolve({ kind: "failed", reason: createMessage("probe/not-told") });
      return Promise.resolve(parseProbeResponse(probe, raw, () => ({ node })));
    },
    readLog: ({ member }) => {
      const log = logs[member] ?? "";
      const excerpt =
        typeof log === "string" ? { lines: parseLog(engine, member, log), problem: null } : { lines: [], problem: log };
      return Promise.resolve({ ...excerpt, memory: world.memory });
    },
    explainContent: async (content) =>
      (await engine.open((one) => one.health.diagnostics?.explainContent?.(inquiry, content))) ?? null,
  };
  return inquiry;
}

/** The facts of a cluster without fingerprints, in which nothing has changed. */
export const unchanged = {
  links: [],
  readBaselines: () => [],
  compare: (_inquiry, server) => Promise.resolve({ server, own: [], peer: null, wellAtMs: null, unread: [] }),
  listRecentChanges: () => Promise.resolve([]),
};

/** Examines a finding whose only check gives `found`. */
export function examineAfter(inquiry, found, facts = {}) {
  return diagnose(inquiry, [() => Promise.resolve(found)], { ...unchanged, ...facts });
}

/** Returns the diagnosis of a finding, or undefined if it has no checks. */
export async function diagnoseFinding(engine, finding, world) {
  const checks = engine.open(({ health: { diagnostics = {}, rules: health } }) => {
    const { kind } = health.find(({ code }) => code === finding.code) ?? {};
    return findInvestigation(diagnostics, { kind, ...finding });
  });
  return Array.isArray(checks) ? diagnose(createInquiry(engine, finding, world), checks, unchanged) : undefined;
}

/** Returns an assessment's findings with their diagnoses. The logs may be older than the recording. */
export function diagnoseCase(engine, { findings, members }, world) {
  const servers = members.map(({ member, node, roleTraits = [] }) =>
    createServer(member, { node, leads: roleTraits.includes("leads") }),
  );
  return Promise.all(
    findings.map(async (finding) => ({
      ...finding,
      diagnosis: await diagnoseFinding(engine, { ...finding, firstSeenAt: 0 }, { servers, ...world }),
    })),
  );
}
