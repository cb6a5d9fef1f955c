import { createMessage } from "../../../../contract/i18n/message";
import { createSource, type MetricTable } from "../../shared/views/metric-table";
import { notApplicable, type Selected } from "../../shared/views/metric-values";
import { listDataDisks } from "./disks";
import { getClockOffsetMs, type HostSnapshot } from "../snapshot";

const fromPulse = createSource(({ pulse }: HostSnapshot) => pulse);
const fromFacts = createSource(({ facts }: HostSnapshot) => facts);
const fromKernel = createSource(({ kernel }: HostSnapshot) => kernel, "linux/no-pressure");

export const hostMetrics = {
  cpu: {
    unit: "ratio",
    charted: true,
    notableRise: 0.3,
    traits: ["utilisation"],
    read: fromPulse((_, { cpuBusyRatio }) => cpuBusyRatio ?? createMessage("linux/needs-two-readings")),
  },
  memoryAvailable: { unit: "bytes", read: fromPulse(({ memoryAvailableBytes }) => memoryAvailableBytes) },
  memoryUsed: {
    unit: "ratio",
    charted: true,
    traits: ["utilisation", "featured"],
    read: fromPulse(({ memoryAvailableBytes, memoryTotalBytes }) => 1 - memoryAvailableBytes / memoryTotalBytes),
  },
  load: {
    unit: "count",
    charted: true,
    notableRise: 8,
    traits: ["additive", "featured"],
    read: fromPulse(({ load1 }) => load1),
  },
  fullestDisk: {
    unit: "ratio",
    fillsUp: true,
    traits: ["utilisation", "featured"],
    read: fromFacts(({ fileSystems, isDiskless }) => {
      if (isDiskless) return notApplicable("linux/no-file-systems");
      const ratios = listDataDisks(fileSystems).map(({ usedRatio }) => usedRatio);
      return ratios.length === 0 ? createMessage("linux/no-file-systems") : Math.max(...ratios);
    }),
  },
  clockOffset: { unit: "duration", read: fromFacts((_, host) => selectClockOffset(host)) },
  ioStalled: { unit: "ratio", notableRise: 0.2, traits: ["featured"], read: fromKernel(({ stalled }) => stalled.io) },
  memoryStalled: { unit: "ratio", notableRise: 0.1, read: fromKernel(({ stalled }) => stalled.memory) },
  uptime: { unit: "duration", read: fromPulse(({ uptimeMs }) => uptimeMs) },
} satisfies MetricTable<HostSnapshot>;

/** An offset is shown only if it is larger than the uncertainty of its measurement. */
function selectClockOffset({ facts }: HostSnapshot): Selected {
  const clock = getClockOffsetMs(facts);
  if (clock === null) return createMessage("linux/no-clock");
  const { offsetMs, uncertainMs } = clock;
  return Math.abs(offsetMs) > uncertainMs ? offsetMs : notApplicable("linux/clock-agrees", { uncertainMs });
}
