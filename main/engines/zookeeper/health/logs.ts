import type { EngineLogs, LogSource } from "../../api/logs";
import { createStartFailurePatterns } from "../../shared/logs/log-patterns";
import { mapPathToHost } from "../../shared/control/container";
import { listServiceLogSources } from "../../shared/control/logs";
import { createLocalTimeParser } from "../../shared/logs/log-time";
import { parseServiceControl } from "../../shared/control/service-control";
import type { zookeeperSettings } from "../settings";
import { zookeeperLogMarks } from "./log-marks";

/**
 * The log sources, timestamp parser and known error patterns for ZooKeeper. Timestamps are in the host's local time,
 * without a time zone:
 * ```
 * 2026-11-23 22:38:51,818 - INFO [QuorumPeer[myid=1](plain=[0:0:0:0:0:0:0:0]:2181)(secure=disabled):QuorumPeer@1537] - FOLLOWING
 * ```
 */
export const zookeeperLogs: EngineLogs<typeof zookeeperSettings> = {
  sources: ({ settings }) => {
    const control = parseServiceControl(settings.control);
    const listFile = (file: string): readonly LogSource[] => {
      const path = file === "" ? null : mapPathToHost(control, file);
      return path === null ? [] : [{ kind: "file", path }];
    };
    return [
      ...listFile(settings.logFile),
      ...listServiceLogSources(settings.control),
      ...listFile("/var/log/zookeeper/zookeeper.log"),
    ];
  },
  parseTime: createLocalTimeParser(/(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)[,.](\d{3})/),
  clientErrors:
    /Unable to read additional data from client|[Cc]lose of session|Authentication failed for scheme|Client failed to SASL/,
  clientText: null,
  marks: zookeeperLogMarks,
  patterns: [
    { code: "zookeeper/log.process-dies", level: "critical", pattern: /Severe unrecoverable error/ },
    {
      code: "zookeeper/log.digest",
      level: "critical",
      pattern: /Digests are not matching|First digest mismatch on txn/,
    },
    { code: "zookeeper/log.disk-full", level: "critical", pattern: /No space left on device/ },
    {
      code: "zookeeper/log.data-damaged",
      level: "critical",
      pattern: /Unable to load database on disk|No snapshot found/,
    },
    { code: "zookeeper/log.slow-disk", level: "degraded", pattern: /fsync-ing the write ahead log in .* took \d+ ?ms/ },
    { code: "zookeeper/log.too-many-connections", level: "watch", pattern: /Too many connections from/ },
    {
      code: "zookeeper/log.packet-too-large",
      level: "degraded",
      failsRequests: true,
      // The first bytes of another protocol, such as HTTP or TLS, read as a length of nine digits or more.
      pattern:
        /Len error(?::? |\. A message from \S{1,200} with advertised length of )\d{1,8}\b|Packet len ?\d{1,8} is out of range/,
    },
    {
      code: "zookeeper/log.leader-lost",
      level: "watch",
      noticesLoss: true,
      pattern:
        /Exception when following the leader|Not sufficient followers synced|Unexpected exception causing shutdown while sock still open/,
    },
    {
      code: "zookeeper/log.election",
      changesRole: true,
      level: "watch",
      pattern:
        /New election\. My id|LEADING - LEADER ELECTION TOOK|FOLLOWING - LEADER ELECTION TOOK|Peer state changed: looking|Notification time ?out/,
    },
    {
      code: "zookeeper/log.peer-unreachable",
      level: "watch",
      pattern: /Cannot open channel to \d+ at election address/,
    },
    // Every server logs these with an exception when another one stops, however orderly.
    {
      code: "zookeeper/log.peer-disconnected",
      level: "watch",
      pattern: /Connection broken for id \d+, my id|Interrupted while waiting for message on queue/,
    },
    { code: "zookeeper/log.session-expired", level: "watch", pattern: /Expiring session 0x[0-9a-f]+/ },
    {
      code: "zookeeper/log.cannot-load",
      level: "critical",
      pattern: /The (?:current|accepted) epoch, \w+,? is (?:older|less) than|Unreasonable length = /,
    },
    ...createStartFailurePatterns("zookeeper", {
      configuration: /Invalid config, exiting abnormally|myid file is missing|My id \d+ not in the peer list/,
    }),
  ],
};
