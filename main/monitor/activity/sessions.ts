import { createMessage } from "../../../contract/i18n/message";
import { redactAll } from "../../../contract/logic/redact";
import type { Cluster } from "../../../contract/model/inventory";
import type { SessionList, SessionsRequest } from "../../../contract/model/sessions";
import { RequestError } from "../../base/ipc/request-error";
import { resolveLookups } from "../../engines/api/lookups";
import { arrangeSessions } from "../../engines/shared/sessions/arrange";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import type { Services } from "../../services";
import { createOnDemandReader, requireMember } from "./server-load";

/** Asks one server for its sessions. Throws RequestError with the reason if it does not list them. */
export function readSessions(deps: Services, cluster: Cluster, request: SessionsRequest): Promise<SessionList> {
  const member = requireMember(cluster, request.member);
  return deps.getEngineForCluster(cluster).open(async (engine) => {
    const sessions = engine.activity?.sessions;
    if (sessions === undefined) throw new RequestError("unavailable", createMessage("sessions/unsupported"));
    const memberConfig = buildMemberConfig(engine, member);
    const reading = await resolveLookups(createOnDemandReader(deps), (lookUp) =>
      sessions.read(memberConfig, (probe) => lookUp(member.node, probe)),
    );
    if (reading === null) throw new Error("the sessions were not read");
    if (reading.kind !== "value") throw new RequestError("unavailable", reading.reason);
    return redactAll({
      member: member.member,
      takenAt: deps.clock.nowMs(),
      ...arrangeSessions(reading.value, request),
    });
  });
}
