import type { EngineFindings } from "../../api/findings";
import { slownessChecks, newErrorChecks } from "./diagnostics";
import { availabilityFindings } from "./availability";
import { dataFindings } from "./data";
import { loadFindings } from "./load";
import { membershipFindings } from "./membership";
import type { EnsembleSnapshot } from "../snapshot";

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
