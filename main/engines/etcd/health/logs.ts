import type { EngineLogs } from "../../api/logs";
import { createStartFailurePatterns } from "../../shared/logs/log-patterns";
import { mapPathToHost } from "../../shared/control/container";
import { listServiceLogSources } from "../../shared/control/logs";
import { parseServiceControl } from "../../shared/control/service-control";
import type { etcdSettings } from "../settings";
import { etcdLogMarks } from "./log-marks";

/**
 * etcd has two log formats. The older one uses the host's local time without a zone.
 * ```
 * {"level":"warn","ts":"2026-11-24T10:54:27.701Z","caller":"…","msg":"apply request took too long","took":"312ms"}
 * 2026-11-24 10:54:27.701768 W | etcdserver: read-only range request "key:\"a\" " … took too long (312ms) to execute
 * ```
 */
export const etcdLogs: EngineLogs<typeof etcdSettings> = {
  sources: ({ settings }) => {
    const path =
      settings.logFile === "" ? null : mapPathToHost(parseServiceControl(settings.control), settings.logFile);
    return [...listServiceLogSources(settings.control), ...(path === null ? [] : [{ kind: "file", path } as const])];
  },
  parseTime: (line) => {
    const found = /"ts":"([^"]+)"|^(\d{4}-\d\d-\d\d[ T][\d:.]+(?:Z|[+-]\d\d:?\d\d)?)/.exec(line);
    return (found?.[1] ?? found?.[2])?.replace(" ", "T") ?? null;
  },
  clientErrors:
    /invalid auth token|invalid password|required revision has been compacted|requested lease not found|failed to (?:receive|send) (?:watch|lease keepalive) /,
  clientText: null,
  marks: etcdLogMarks,
  patterns: [
    {
      code: "etcd/log.no-space",
      keepsRunning: true,
      level: "critical",
      pattern: /message exceeded backend quota|alarm raised.*NOSPACE|database space exceeded/,
    },
    { code: "etcd/log.corrupt", level: "critical", pattern: /found hash mismatch|hash of another peer does not match/ },
    { code: "etcd/log.disk-full", level: "critical", pattern: /no space left on device/ },
    {
      code: "etcd/log.slow-disk",
      level: "degraded",
      pattern:
        /slow fdatasync|sync duration of [\d.]+m?s, expected less than|leader is overloaded likely from slow disk/,
    },
    {
      code: "etcd/log.slow-apply",
      level: "watch",
      pattern: /apply request(?:s)? took too long|took too long \([\d.]+m?s\) to execute/,
    },
    {
      code: "etcd/log.read-index-timeout",
      level: "degraded",
      pattern: /timed out waiting for read index response|waiting for ReadIndex response took too long/,
    },
    {
      code: "etcd/log.leader-lost",
      level: "watch",
      noticesLoss: /lost leader/,
      pattern: /lost leader [0-9a-f]+ at term|lost the TCP streaming connection|lost TCP streaming connection/,
    },
    {
      code: "etcd/log.leader-elected",
      changesRole: true,
      level: "watch",
      pattern: /elected leader [0-9a-f]+ at term|became leader at term|changed leader from/,
    },
    {
      code: "etcd/log.peer-unreachable",
      level: "watch",
      pattern: /prober detected unhealthy status|health check for peer [0-9a-f]+ could not connect/,
    },
    {
      code: "etcd/log.clock-drift",
      level: "degraded",
      pattern: /prober found high clock drift|the clock difference against peer .* is too high/,
    },
    { code: "etcd/log.cluster-id", level: "critical", pattern: /request cluster ID mismatch/ },
    {
      code: "etcd/log.change-rejected",
      level: "watch",
      pattern: /rejecting member (?:add|remove|promote) request; not enough healthy members/,
    },
    {
      code: "etcd/log.removed",
      level: "degraded",
      pattern:
        /rejected (?:Raft )?message from removed member|the member has been permanently removed from the cluster/,
    },
    { code: "etcd/log.dropped", level: "watch", pattern: /dropped (?:internal )?Raft message since .* buffer is full/ },
    {
      code: "etcd/log.cannot-load",
      level: "critical",
      pattern:
        /walpb: crc mismatch|wal: (?:crc mismatch|file not found)|failed to (?:recover v3 backend|find database snapshot file)|recovering backend from snapshot error|(?:cannot|failed to) open database.{0,600}(?:invalid database|checksum error)|freepages: failed to get all reachable pages/,
    },
    {
      code: "etcd/log.data-missing",
      level: "critical",
      pattern: /has already been bootstrapped|Was the raft log corrupted, truncated, or lost/,
    },
    ...createStartFailurePatterns("etcd", {
      configuration:
        /error verifying flags|failed to verify flags|flag provided but not defined|conflicting environment variable|couldn't find local name/,
      locked: /file already locked|another etcd process is (?:running|using)|db file is flocked by another process/,
    }),
  ],
};
