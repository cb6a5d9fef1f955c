// Finds the recordings whose fault is on one server, so that tests can combine faults on different servers.
import { identifyFinding } from "../../contract/logic/findings";
import { isAbsent } from "../../main/monitor/problems/memory";
import { listCaseNames } from "../../tools/record/case";
import { changeState, readState } from "./fake-watch";

const running = { role: { state: "known", value: "test/role.replica" }, roleTraits: ["replica"], isAwaited: false };
const isAlerting = ({ level }) => level === "degraded" || level === "critical";

/** Lists each such recording with its server and the findings about it. The other servers' roles are not its concern. */
export function listServerFaults(engineId) {
  return listCaseNames(engineId).flatMap((name) => {
    const state = readState(`${engineId}/${name}`);
    const alerting = state.assessment.findings.filter(isAlerting);
    const servers = new Set(alerting.flatMap(({ subject }) => subject.member ?? []));
    if (servers.size !== 1 || alerting.some(({ level, subject }) => level === "critical" && !subject.member)) return [];
    const [member] = servers;
    if (!state.assessment.members.some((one) => one.member === member)) return [];
    const findings = alerting.filter(({ subject }) => subject.member === member);
    return [{ name, member, state, findings }];
  });
}

/**
 * Returns the cluster of a recording with only these faults, which may be from other recordings. Without any, all of its
 * servers run.
 */
export function combineFaults(base, faults) {
  const ownFault = faults.find(({ state }) => state === base);
  const members = base.assessment.members.map((server) => {
    const fault = faults.find(({ member }) => member === server.member);
    const faulty = fault?.state.assessment.members.find(({ member }) => member === server.member);
    if (faulty !== undefined && isAbsent(faulty))
      return { ...server, role: faulty.role, roleTraits: faulty.roleTraits };
    return isAbsent(server) && ownFault === undefined ? { ...server, ...running } : server;
  });
  const nodes = base.assessment.nodes.map((one) => (ownFault ? one : { ...one, reachability: { state: "reachable" } }));
  const findings = faults.flatMap((one) => (one === ownFault ? base.assessment.findings : one.findings));
  const distinct = new Map(findings.map((one) => [identifyFinding(one), one]));
  return changeState(base, { members, nodes, findings: [...distinct.values()] });
}
