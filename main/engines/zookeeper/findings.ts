import type { EngineFindings } from "../api/findings";
import { slownessChecks, newErrorChecks } from "./diagnostics";
import { availabilityFindings } from "./health/availability";
import { dataFindings } from "./health/data";
import { loadFindings } from "./health/load";
import { membershipFindings } from "./health/membership";
import type { EnsembleSnapshot } from "./snapshot";

/** No rule raises `WordsRefused`, but its messages remain for stored findings. */
export const findings: EngineFindings<"zookeeper", EnsembleSnapshot, "WordsRefused"> = {
  ...availabilityFindings,
  ...membershipFindings,
  ...dataFindings,
  ...loadFindings,

  // What differs here for the common findings.
  "assess/RequestsSlow": { checks: slownessChecks },
  "logs/NewError": { checks: newErrorChecks },
};
