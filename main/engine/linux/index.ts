import type { Figure } from "../../../contract/model/figure";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { NamedFigure } from "../../../contract/model/health";
import { defineEngine, checkBy } from "../engine";
import { figureOf, known, missing, nothing } from "../shared/figure-of";
import { isForBooting, linuxHealth } from "./health";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { linuxProbes, type FileSystem } from "./probes";
import { clockOffsetMs, snapshotHosts, type Host } from "./snapshot";

/** Monitors the Linux hosts of every cluster, in addition to the cluster's own engine. */
export const linux = defineEngine({
  id: "linux",
  settings: {},
  messages: { en, "zh-CN": zhCN },
  discovery: null,
  probes: () => linuxProbes,
  snapshot: snapshotHosts,
  members: ({ hosts }) =>
    hosts.map((host) => ({
      member: host.node,
      node: host.node,
      role: missing(sentence("linux/no-role"), null),
      figures: figuresOf(host),
    })),
  health: linuxHealth,
  balance: () => [],
  consistency: () => ({ witnesses: [], tables: [], maps: [] }),
  tolerance: () => [],
  ifGone: () => [],
  logs: null,
  recoveries: [],
  judge: checkBy({}),
});

function figuresOf(host: Host): readonly NamedFigure[] {
  const pulseId = host.pulse.evidence.id;
  const clock = clockOffsetMs(host.facts);
  return [
    {
      name: "linux/figure.cpu",
      charted: "ratio",
      notableRise: 0.3,
      figure:
        host.cpuBusyRatio !== null
          ? known(host.cpuBusyRatio, "ratio", pulseId)
          : figureOf(host.pulse, "ratio", () => sentence("linux/needs-two-readings")),
    },
    {
      name: "linux/figure.memoryAvailable",
      figure: figureOf(host.pulse, "bytes", (pulse) => pulse.memoryAvailableBytes),
    },
    {
      name: "linux/figure.memoryUsed",
      charted: "ratio",
      figure: figureOf(host.pulse, "ratio", (pulse) => 1 - pulse.memoryAvailableBytes / pulse.memoryTotalBytes),
    },
    {
      name: "linux/figure.load",
      charted: "count",
      notableRise: 8,
      figure: figureOf(host.pulse, "count", (pulse) => pulse.load1),
    },
    {
      name: "linux/figure.fullestDisk",
      fillsUp: true,
      figure: figureOf(host.facts, "ratio", (facts) => fullest(facts.fileSystems)),
    },
    {
      name: "linux/figure.clockOffset",
      figure: figureOf(host.facts, "duration", () => {
        if (clock === null) return sentence("linux/no-clock");
        const { offsetMs, uncertainMs } = clock;
        // An offset within the measurement uncertainty is treated as no offset.
        return Math.abs(offsetMs) > uncertainMs ? offsetMs : nothing(sentence("linux/clock-agrees", { uncertainMs }));
      }),
    },
    { name: "linux/figure.ioStalled", notableRise: 0.2, figure: stalledFigure(host, "io") },
    { name: "linux/figure.memoryStalled", notableRise: 0.1, figure: stalledFigure(host, "memory") },
    { name: "linux/figure.uptime", figure: figureOf(host.pulse, "duration", (pulse) => pulse.uptimeMs) },
  ];
}

function stalledFigure({ kernel }: Host, part: "io" | "memory"): Figure {
  return figureOf(kernel, "ratio", ({ stalled }) => stalled[part] ?? sentence("linux/no-pressure"));
}

/**
 * Returns the highest usage among the data file systems. Boot partitions are excluded, because a full but static
 * `/boot` would hide growing disks from the capacity forecast, which uses this metric.
 */
function fullest(systems: readonly FileSystem[]): number | Sentence {
  const kept = systems.filter(({ mountedOn }) => !isForBooting(mountedOn));
  if (kept.length === 0) return sentence("linux/no-file-systems");
  return Math.max(...kept.map((system) => system.usedBytes / Math.max(1, system.usedBytes + system.availableBytes)));
}
