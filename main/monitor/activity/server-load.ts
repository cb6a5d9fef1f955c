import { setTimeout as pause } from "node:timers/promises";
import { createMessage } from "../../../contract/i18n/message";
import { redactAll } from "../../../contract/logic/redact";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { ServerLoad } from "../../../contract/model/balance";
import type { Cluster, Member } from "../../../contract/model/inventory";
import type { LoadReader } from "../../engines/api/load-reader";
import { buildMemberConfig, listPolledMembers } from "../../fleet/inventory/gather";
import type { Probe, Reading } from "../../remote/probe/probe";
import { createProbeRunner } from "../../remote/probe/run-probes";
import type { Services } from "../../services";
import { RequestError } from "../../base/ipc/request-error";

/** PostgreSQL publishes a session's counters at most once a second. */
const sampleIntervalMs = 2_000;
/** A thorough reading rests for this many times as long as each request took, and so leaves the server to its clients. */
const restFactor = 3;

export function createOnDemandReader(
  deps: Pick<Services, "wire" | "clock"> & { readonly access: Pick<Services["access"], "node"> },
) {
  return async <T>(node: string, probe: Probe<T>): Promise<Reading<T>> => {
    const { request } = await createProbeRunner(deps)(
      deps.access.node(node),
      "on-demand",
      { request: probe },
      new Map(),
    );
    if (request === undefined) throw new Error("the probe runner returned no reading");
    // The cast is safe because the reading is that of this probe.
    return request.reading as Reading<T>;
  };
}

/** Returns the member as the polls take it, with the cluster's switch for statements and key names. */
export function requireMember(cluster: Cluster, name: string): Member {
  const member = listPolledMembers(cluster).find((one) => one.member === name);
  if (member === undefined)
    throw new RequestError(
      "not-found",
      createMessage("load/member-unknown", {
        member: name,
        members: formatNameList(cluster.members.map((one) => one.member)),
      }),
    );
  return member;
}

/** Reads what loads one server. A table that cannot be read carries its reason. */
export function readServerLoad(
  deps: Services,
  cluster: Cluster,
  name: string,
  choice: Pick<LoadReader, "readsWholeNames" | "isThorough">,
): Promise<ServerLoad> {
  const member = requireMember(cluster, name);
  return deps.getEngineForCluster(cluster).open(async (engine) => {
    if (engine.activity?.readLoad === undefined)
      throw new RequestError("unavailable", createMessage("load/unsupported"));
    const read = createOnDemandReader(deps);
    const tables = await engine.activity.readLoad(buildMemberConfig(engine, member), {
      ...choice,
      read: async (probe) => {
        const reading = await read(member.node, probe);
        if (choice.isThorough === true) await pause(restFactor * reading.evidence.tookMs);
        return reading;
      },
      waitForNextSample: () => pause(sampleIntervalMs),
    });
    return { takenAt: deps.clock.nowMs(), tables: redactAll([...tables]) };
  });
}
