import type { EngineFindings } from "../api/findings";
import { checkRefusedCalls } from "./diagnostics/requests";
import { availabilityFindings } from "./health/availability";
import { dataFindings } from "./health/data";
import { loadFindings } from "./health/load";
import { membershipFindings } from "./health/membership";
import type { EtcdSnapshot } from "./snapshot";

export const findings: EngineFindings<"etcd", EtcdSnapshot> = {
  ...availabilityFindings,
  ...membershipFindings,
  ...dataFindings,
  ...loadFindings,

  // What differs here for the common findings.
  "assess/RequestsFailing": { checks: [checkRefusedCalls] },
  "assess/RequestsRejected": { checks: [checkRefusedCalls] },
};
