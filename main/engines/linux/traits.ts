import { declareTraits } from "../api/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { hostMetrics } from "./views/metrics";

export const traits = declareTraits("linux", {}, collectMetricTraits(hostMetrics));
