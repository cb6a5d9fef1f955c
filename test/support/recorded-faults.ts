// Finds the recordings whose fault is on one server, so that tests can combine faults on different servers.
import { listCaseNames } from "../../tools/record/case";
import { readState } from "./fake-watch";

const isAlerting = ({ level }) => level === "degraded" || level === "critical";

/** Lists each such recording with its server and the findings about it. The other servers' roles are not its concern. */
export function listServerFaults(engineId) {
  return listCaseNames(engineId).flatMap((name) => {
    const state = readState(`${engineId}/${name}`);
    const alerting = state.findings.filter(isAlerting);
    const servers = new Set(alerting.flatMap(({ subject }) => subject.member ?? []));
    if (servers.size !== 1 || alerting.some(({ level, subject }) => level === "critical" && !subject.member)) return [];
    const [member] = servers;
    const findings = alerting.filter(({ subject }) => subject.member === member);
    return [{ name, member, state, findings: findings.map((one) => ({ ...one, explainedBy: null })) }];
  });
}
