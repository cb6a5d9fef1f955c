import { getNamedNode } from "../../../contract/i18n/facts";
import { inMaintenanceCode, isSideEffect, listDownMembers } from "../../../contract/logic/findings";
import { compareSeverity } from "../../../contract/logic/level";
import { hasRecoveryTrait, hasRoleTrait, hasTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import { hostMetricNames } from "../../../contract/model/host-codes";
import type { ServerFigures } from "../../components/topology/server-card";
import { getServerLevel, getServerOutage, type TopologyMember } from "../../components/topology/topology-model";
import type { RecoveryActionAndTarget } from "../../state/route";
import { findPlannedStop } from "../../../contract/logic/platform";

/** Lists the servers with what is known of an outage. Only a host that its peers have lost too counts as probably down. */
export function listTopologyMembers({ members, nodes, findings }: Assessment): readonly TopologyMember[] {
  const down = new Set(listDownMembers(findings));
  const unexplained = new Set(listDownMembers(findings.filter((one) => !isSideEffect(one))));
  const isPlannedStop = findPlannedStop(findings) !== undefined;
  // A window stands for the finding of a server that was stopped in order, but not for that of a crash.
  const isInMaintenance = (node: string): boolean =>
    findings.some(({ code, facts }) => code === inMaintenanceCode && getNamedNode(facts) === node);
  const lostHosts = new Set(
    findings.flatMap(({ subject, isCorroborated }) =>
      subject.kind === "node" && isCorroborated ? [subject.node] : [],
    ),
  );
  const unreachableHosts = new Set(
    nodes.filter(({ reachability }) => reachability.state === "unreachable").map(({ node }) => node),
  );
  return members.map(({ member, node, role, roleTraits, level, lastLeaderRole }): TopologyMember => {
    const server = { member, role, roleTraits, level, lastLeaderRole };
    if (isPlannedStop && hasRoleTrait(server, "stopped")) return { ...server, outage: "stopped-on-purpose" };
    if (down.has(member)) return { ...server, outage: unexplained.has(member) ? "down" : "stopped-on-purpose" };
    if (isInMaintenance(node) && hasRoleTrait(server, "stopped")) return { ...server, outage: "stopped-on-purpose" };
    if (lostHosts.has(node)) return { ...server, outage: "probably-down" };
    if (unreachableHosts.has(node)) return { ...server, outage: "unreachable" };
    return role.state === "missing" ? { ...server, outage: "unread" } : server;
  });
}

/** Until the user selects a server, the panel shows one that is out of service, or else the leader. */
export function chooseDefaultServer(servers: readonly TopologyMember[]): string | undefined {
  const [failed] = servers
    .filter((one) => getServerOutage(one) !== undefined)
    .toSorted((one, other) => compareSeverity(getServerLevel(one), getServerLevel(other)));
  return (failed ?? servers.find((one) => hasRoleTrait(one, "leads")) ?? servers[0])?.member;
}

const maxOwnFigures = 2;
const gaugeLabels = { [hostMetricNames.cpu]: "ui/server.cpu", [hostMetricNames.disk]: "ui/server.disk" };

/** Picks the figures on a server's card: its rate of work, those that the engine names, and its host's CPU and disk. */
export function pickServerFigures({ members, nodes, traits, drawing }: Assessment, member: string): ServerFigures {
  const server = members.find((one) => one.member === member);
  const known = server?.figures.filter(({ figure }) => figure.state === "known") ?? [];
  const named = known.filter(({ name }) =>
    drawing === undefined ? hasTrait(traits, name, "sessions") : drawing.figures.includes(name),
  );
  // The server's own figure for its data disk replaces the host's, as in the tiles.
  const dataDisk = known.find(({ name }) => hasTrait(traits, name, "data-disk"));
  const hostFigures = (nodes.find(({ node }) => node === server?.node)?.figures ?? []).map((one) =>
    one.name === hostMetricNames.disk && dataDisk !== undefined ? { ...one, figure: dataDisk.figure } : one,
  );
  return {
    own: [...known.filter(({ name }) => hasTrait(traits, name, "workload")), ...named].slice(0, maxOwnFigures),
    host: Object.entries(gaugeLabels).flatMap(([code, name]) =>
      hostFigures
        .filter((one) => one.name === code && one.figure.state !== "none")
        .map(({ figure }) => ({ name, figure })),
    ),
  };
}

export interface ServerAction extends RecoveryActionAndTarget {
  /** True if it moves the lead to or from the server while the leader works. */
  readonly isHandover: boolean;
}

/** Lists the recoveries that could run now on a server, or that would relieve it of the lead. */
export function listServerActions(recoveries: Assessment["recoveries"], member: string): readonly ServerAction[] {
  return recoveries
    .filter(({ objections }) => objections.length === 0)
    .flatMap((offer) => {
      const chosen = offer.targets.find(
        ({ target, relieves, objections, notSuggested = [] }) =>
          objections.length + notSuggested.length === 0 && (target === member || relieves === member),
      );
      const isHandover = hasRecoveryTrait(offer, "switchover", "demotion");
      return chosen === undefined ? [] : [{ action: offer.action, target: chosen.target, isHandover }];
    });
}
