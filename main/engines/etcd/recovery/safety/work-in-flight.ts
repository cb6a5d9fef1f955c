import { parseHttpResponse } from "../../../../remote/probe/parse/http-response";
import { parsePrometheusMetrics } from "../../../../remote/probe/parse/metrics";
import { ParseError } from "../../../../remote/probe/probe";
import type { PlanLookup } from "../../../api/recovery";
import type { Interruption, WorkInFlight, WorkReading } from "../../../api/work-in-flight";
import { buildGetCall } from "../../../shared/rest/details";
import { getMetricsLogin } from "../../settings";
import { findEtcdMember, type EtcdSnapshot } from "../../snapshot";

/** A member streams a snapshot from its own database, whoever leads. */
export function readWorkInFlight(
  snapshot: EtcdSnapshot,
  { member, kind }: Interruption,
  lookUp: PlanLookup,
): readonly WorkReading[] {
  const found = findEtcdMember(snapshot, member);
  if (kind !== "stop" || found?.status.kind !== "value") return [];
  const ask = buildGetCall(getMetricsLogin(found.memberConfig), "/metrics");
  return [found.metrics.kind === "value" ? lookUp(found.node, { ask, parse: parseSnapshotCalls }) : found.metrics];
}

/** `grpc_server_started_total{grpc_method="Snapshot",grpc_service="etcdserverpb.Maintenance",grpc_type="server_stream"} 3` */
function parseSnapshotCalls(text: string): readonly WorkInFlight[] {
  const what = "the member's metrics";
  const { status, body } = parseHttpResponse(what, text);
  if (status !== 200) throw new ParseError(what, text);
  const lines = body.split("\n").filter((line) => line.includes('grpc_method="Snapshot"'));
  // A counter may appear only with its first call.
  if (lines.length === 0) return [];
  const calls = parsePrometheusMetrics(what, `${lines.join("\n")}\n`);
  const isRunning = (calls.sum("grpc_server_started_total") ?? 0) > (calls.sum("grpc_server_handled_total") ?? 0);
  return isRunning ? [{ kind: "backup", name: "etcdctl snapshot save", ageMs: null }] : [];
}
