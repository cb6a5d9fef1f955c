import type { JsonFieldReader } from "../../../../remote/probe/parse/json";
import type { PlanLookup } from "../../../api/recovery";
import type { Interruption, WorkInFlight, WorkReading } from "../../../api/work-in-flight";
import { buildGetCall } from "../../../shared/rest/details";
import { maxResponseBytes, parseBody } from "../../reading/response";
import { buildLogin } from "../../settings";
import { findNode, isInCluster, type SearchSnapshot } from "../../snapshot";

const snapshotsPath =
  "/_snapshot/_status?filter_path=snapshots.snapshot,snapshots.repository,snapshots.stats.time_in_millis,**.stage,**.node";
const tasksPath = "/_tasks?nodes=_local&actions=*/reindex,*/byquery&group_by=none";

/** A new master continues a snapshot. A node that leaves fails the shards that it has yet to copy, and its own tasks. */
export function readWorkInFlight(
  snapshot: SearchSnapshot,
  { member, kind }: Interruption,
  lookUp: PlanLookup,
): readonly WorkReading[] {
  const found = findNode(snapshot, member);
  if (kind !== "stop" || found === null || !isInCluster(found)) return [];
  const read = (path: string, parse: (text: string) => readonly WorkInFlight[]): WorkReading =>
    lookUp(found.node, {
      ask: buildGetCall(buildLogin(found.memberConfig.settings), path),
      parse,
      maxBytes: maxResponseBytes,
      deadlineMs: 10_000,
    });
  return [read(snapshotsPath, (text) => parseSnapshots(text, found.id)), read(tasksPath, parseTasks)];
}

/** `{"snapshots":[{"snapshot":"night","repository":"nas","stats":{"time_in_millis":8120},"indices":{"orders":{"shards":{"0":{"stage":"STARTED","node":"kWx…"}}}}}]}` */
export function parseSnapshots(text: string, nodeId: string): readonly WorkInFlight[] {
  // A shard that is queued behind another snapshot has no node yet.
  const needsNode = (shard: JsonFieldReader): boolean =>
    !["DONE", "FAILURE"].includes(shard.text("stage")) && (shard.textOrNull("node") ?? nodeId) === nodeId;
  return parseBody("the running snapshots", text)
    .objects("snapshots")
    .filter((one) => listValues(one, "indices").some((index) => listValues(index, "shards").some(needsNode)))
    .map((one) => ({
      kind: "backup",
      name: `_snapshot/${one.text("repository")}/${one.text("snapshot")}`,
      ageMs: one.objectOrNull("stats")?.countOrNull("time_in_millis") ?? null,
    }));
}

function listValues(parent: JsonFieldReader, name: string): readonly JsonFieldReader[] {
  const map = parent.objectOrNull(name);
  return map === null ? [] : map.names().map((key) => map.object(key));
}

/** `{"tasks":[{"node":"kWx…","id":812,"action":"indices:data/write/reindex","running_time_in_nanos":64210000000}]}` */
function parseTasks(text: string): readonly WorkInFlight[] {
  return parseBody("the running tasks", text)
    .objects("tasks")
    .filter((task) => !task.has("parent_task_id"))
    .map((task) => ({
      kind: "job",
      name: `${task.text("action").replace("indices:data/write/", "")} (${task.text("node")}:${task.count("id")})`,
      ageMs: task.number("running_time_in_nanos") / 1e6,
    }));
}
