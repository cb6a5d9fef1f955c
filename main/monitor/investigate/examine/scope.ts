// Decides which servers an examination reads, and how much a fault on one of them proves.
import { getNamedMember } from "../../../../contract/i18n/facts";
import { leadsTo } from "../../../../contract/logic/consequences";
import { isDoubt } from "../../../../contract/logic/findings";
import { groupBy } from "../../../../contract/logic/lists";
import { refusesClients } from "../../../../contract/logic/service";
import { hasFindingTrait } from "../../../../contract/logic/traits";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { Inquiry, InvestigatedServer } from "../../../engines/api/investigation";
import {
  maxServersPerCheck as maxServers,
  selectLeaders,
  selectNamedIn,
  selectSubject,
} from "../../../engines/shared/investigate/causes";

export function isAboutExit({ finding: { kind } }: Inquiry<unknown>): boolean {
  return kind === "stopped" || kind === "start-failure";
}

/** A stopped server is examined for its own finding. Those that miss it have nothing to add. */
export function followsFromStop(inquiry: Inquiry<unknown>): boolean {
  const { finding, servers } = inquiry;
  if (isAboutExit(inquiry) || !servers.some(({ isStopped }) => isStopped)) return false;
  return hasFindingTrait(finding, "absence-effect") || selectSubject(inquiry).every(({ isStopped }) => isStopped);
}

/** A running server may suffer from its leader. One that has stopped is examined for its own finding. */
export function selectAffected(inquiry: Inquiry<unknown>): readonly InvestigatedServer[] {
  const isAlone = isAboutExit(inquiry) || isDoubt(inquiry.finding);
  return isAlone ? selectSubject(inquiry).filter(({ isReachable }) => isReachable) : selectConcerned(inquiry);
}

export function selectExamined(inquiry: Inquiry<unknown>): readonly InvestigatedServer[] {
  return selectAffected(inquiry).slice(0, maxServers);
}

/** Selects the running servers that a finding is about or names, and then the leaders. */
export function selectConcerned(inquiry: Inquiry<unknown>): readonly InvestigatedServer[] {
  const { facts, subject } = inquiry.finding;
  const named = Object.keys(facts).flatMap((fact) => selectNamedIn(fact)(inquiry));
  const own = subject.kind === "cluster" ? named : selectSubject(inquiry);
  const all = new Set([...own, ...selectLeaders(inquiry), ...named, ...selectSubject(inquiry)]);
  return [...all].filter(({ isReachable, isStopped }) => isReachable && !isStopped);
}

/** A server can be cut off by a change at the other end. */
export function selectOthers(
  inquiry: Inquiry<unknown>,
  examined: readonly InvestigatedServer[],
): readonly InvestigatedServer[] {
  if (isAboutExit(inquiry) || inquiry.finding.level === "watch") return [];
  const others = inquiry.servers.filter(
    ({ node, isReachable }) => isReachable && examined.every((one) => one.node !== node),
  );
  return groupBy(others, ({ node }) => node)
    .map(([first]) => first)
    .slice(0, maxServers - examined.length);
}

/** A fault on a host is a fact. It proves to be the cause only if that one server has stopped serving or replicating. */
export function isFailure(inquiry: Inquiry<unknown>): boolean {
  const { finding } = inquiry;
  if (finding.subject.kind !== "member") return false;
  return (
    isAboutExit(inquiry) ||
    isDoubt(finding) ||
    finding.kind === "unresponsive" ||
    refusesClients(finding) ||
    leadsTo(finding, "replication-stops now")
  );
}

export function gradeFault(inquiry: Inquiry<unknown>, cause: Cause): Cause {
  const isOwn = selectSubject(inquiry).some(({ member }) => member === getNamedMember(cause.message.facts));
  // A server may be unreadable for a reason of Evenkeel's own, such as its password.
  return isOwn && isFailure(inquiry) && !isDoubt(inquiry.finding) ? cause : { ...cause, certainty: "likely" };
}
