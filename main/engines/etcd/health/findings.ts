import type { EngineFindings } from "../../api/findings";
import { checkRefusedCalls } from "./diagnostics/requests";
import { availabilityFindings } from "./availability";
import { dataFindings } from "./data";
import { loadFindings } from "./load";
import { membershipFindings } from "./membership";
import type { EtcdSnapshot } from "../snapshot";

export const findings: EngineFindings<"etcd", EtcdSnapshot> = {
  ...availabilityFindings,
  ...membershipFindings,
  ...dataFindings,
  ...loadFindings,

  // What differs here for the common findings.
  "assess/RequestsFailing": { checks: [checkRefusedCalls] },
  "assess/RequestsRejected": { checks: [checkRefusedCalls] },
};
