import type { EngineFindings } from "../../api/findings";
import { checkUnindexedWrites } from "./diagnostics";
import { checkBusyIndices } from "./diagnostics/load";
import { availabilityFindings } from "./availability";
import { loadFindings } from "./load";
import { shardFindings } from "./shards";
import { writeWaitFindings } from "./write-waits";
import type { SearchSnapshot } from "../snapshot";

export const findings: EngineFindings<"elasticsearch", SearchSnapshot> = {
  ...availabilityFindings,
  ...shardFindings,
  ...writeWaitFindings,
  ...loadFindings,

  // What differs here for the common findings.
  "assess/RequestsFailing": { checks: [checkUnindexedWrites] },
  "assess/RequestsSlow": { checks: [checkBusyIndices] },
};
