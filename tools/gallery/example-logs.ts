import { readFileSync } from "node:fs";
import type { RequestOutput, RequestInput } from "../../contract/ipc/channels";
import { parseLogLines, mergeLogLines } from "../../main/monitor/logs/explain-lines";
import { buildPatternReport } from "../../main/monitor/logs/pattern-report";
import { getGalleryTimeMs } from "./clock";
import { buildCaseCluster, getCaseEngine } from "./recorded-fleet";

/**
 * Generates logs from a recorded log file, with timestamps shifted to the present. The second member gets the full log;
 * the others get it without the promotion lines. Follow-up requests return no new lines.
 */
export function buildFakeLogs(clusterId: string, isFollowed: boolean): RequestOutput<"logs:read"> {
  const takenAt = getGalleryTimeMs();
  const { members } = buildCaseCluster(clusterId);
  const text = readFileSync("test/unit/monitor/logs/postgresql-15-promoted-then-diverged.log", "utf8");
  const lines = getCaseEngine("postgresql/healthy").open(({ health: { logs } }) =>
    members.flatMap(({ member, node }, place) =>
      logs === null || isFollowed
        ? []
        : parseLogLines(text, logs, { member, node, kind: "file", clockOffsetMs: place * 700, zone: [] }).filter(
            (line) => place === 1 || !/promote|timeline|accept connections/.test(line.text),
          ),
    ),
  );
  const lateMs = takenAt - Math.max(0, ...lines.map(({ at }) => at ?? 0)) - 4_000;
  return {
    takenAt,
    lines: mergeLogLines([lines], 2_000).map((line) => {
      if (line.at === null) return line;
      const at = line.at + lateMs;
      const written = new Date(at).toISOString().slice(0, 23).replace("T", " ");
      return { ...line, at, text: line.text.replace(/^[\d-]+ [\d:.]+(?= UTC)/, written) };
    }),
    sources: members.map(({ member, node }) => ({
      member,
      node,
      ask: "",
      reason: null,
      cursor: {
        member,
        source: 0,
        isRoot: false,
        position: "1:1",
        lastAt: null,
        zone: [],
        readAt: takenAt,
        hungSince: null,
      },
    })),
  };
}

export function buildFakeLogPatterns({
  clusterId,
  member,
  periodMs,
}: RequestInput<"log-patterns:read">): RequestOutput<"log-patterns:read"> {
  const { lines, sources, takenAt } = buildFakeLogs(clusterId, false);
  const logs = sources
    .filter((source) => member === undefined || source.member === member)
    .map((source) => ({
      member: source.member,
      lines: lines.filter((line) => line.member === source.member),
      problem: source.reason,
      memory: undefined,
      declared: getCaseEngine(clusterId).open(({ health }) => health.logs),
    }));
  return buildPatternReport(logs, takenAt - periodMs, takenAt);
}
