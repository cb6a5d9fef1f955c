import { readSubject } from "../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { buildSubjectKey, getSubjectKind } from "../../../contract/logic/acceptance";
import type { Acceptance } from "../../../contract/model/accepted-warnings";
import { concernsSubject } from "../../monitor/assess/acceptance";
import type { SharedHandlerFunctions } from "../../fleet/inventory/request-helpers";
import { getOperatorName } from "../../base/ipc/caller";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { ReadinessChecker } from "../readiness/checker";
import type { Services } from "../../services";
import type { SharedFacts } from "../../recovery/team/shared-facts";
import type { Comparisons } from "../../monitor/verify/start";
import type { AcceptanceStore } from "./store";
import { listDifferenceSubjects, listFindingSubjects, listRiskSubjects, type NamedSubject } from "./subjects";

interface AcceptanceDeps extends Pick<Services, "monitor" | "clock" | "operator"> {
  readonly acceptances: AcceptanceStore;
  readonly readiness: ReadinessChecker;
  readonly comparing: Comparisons;
  readonly facts: SharedFacts;
}

type RequestName = "acceptances:list" | "warning:accept" | "warning:revoke" | "finding:dismiss";
type Decision = Pick<Acceptance, "reason" | "untilMs">;

export function createAcceptanceHandlers(
  deps: AcceptanceDeps,
  { getCluster, note }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  const { acceptances, monitor, readiness, clock } = deps;
  const readDrift = (clusterId: string) => deps.comparing.requests["drift:read"]({ clusterId, isFresh: false });

  function listKnownSubjects(clusterId: string): NamedSubject[] {
    return [...listFindingSubjects(monitor.latest(clusterId)), ...listRiskSubjects(readiness.read([clusterId]))];
  }

  /** Reads the servers' settings only if a difference is wanted. */
  async function readSubjects(clusterId: string, keys: readonly string[]): Promise<NamedSubject[]> {
    const needsDrift = keys.some((key) => getSubjectKind(key) === "difference");
    const differences = needsDrift ? listDifferenceSubjects(await readDrift(clusterId)) : [];
    return [...listKnownSubjects(clusterId), ...differences].filter(({ key }) => keys.includes(key));
  }

  async function accept(clusterId: string, keys: readonly string[], decision: Decision): Promise<void> {
    const cluster = getCluster(clusterId);
    const subjects = await readSubjects(clusterId, keys);
    const terms = { ...decision, operator: getOperatorName(deps.operator), at: clock.nowMs() };
    const added = [...new Set(keys)].map((key): Acceptance => {
      const subject = subjects.find((one) => one.key === key);
      if (subject === undefined) throw new RequestError("not-found", describeMissing(cluster.name, key));
      const { code, title, restsOn } = subject;
      return { key, code, title, ...terms, ...(restsOn && { covers: restsOn.flatMap((fact) => fact.slice(0, 1)) }) };
    });
    const earlierReasons = new Map(acceptances.list(clusterId).map(({ key, reason }) => [key, reason]));
    const changes = added.map((one) => ({
      name: nameInLog(one),
      before: earlierReasons.get(one.key) ?? null,
      after: one.reason,
    }));
    note(cluster.name, cluster.name, changes);
    // A record on the hosts is closed there and not saved here, because the next such event has the same code.
    const closed =
      decision.untilMs === null
        ? await deps.facts.dismiss(
            cluster,
            added.map(({ code }) => code),
          )
        : [];
    await acceptances.replace(
      clusterId,
      new Set(keys),
      added.filter(({ code }) => !closed.includes(code)),
    );
    await monitor.refresh(clusterId);
  }

  /** Ends every acceptance that keeps one of these subjects from counting, wherever it was given. */
  async function revoke(clusterId: string, keys: readonly string[]): Promise<void> {
    const { name } = getCluster(clusterId);
    const subjects = await readSubjects(clusterId, keys);
    const ended = acceptances
      .list(clusterId)
      .filter((one) => keys.includes(one.key) || subjects.some((subject) => concernsSubject(one, subject)));
    const missing = keys.find((key) => ![...subjects, ...ended].some((one) => one.key === key));
    if (missing !== undefined) throw new RequestError("not-found", describeMissing(name, missing));
    note(
      name,
      name,
      ended.map((one) => ({ name: nameInLog(one), before: one.reason, after: null })),
    );
    await acceptances.replace(clusterId, new Set(ended.map(({ key }) => key)), []);
    await monitor.refresh(clusterId);
  }

  return {
    "acceptances:list": ({ clusterId }) => {
      const titles = new Map(listKnownSubjects(getCluster(clusterId).clusterId).map(({ key, title }) => [key, title]));
      return Promise.resolve(
        acceptances.list(clusterId).map((one) => ({ ...one, title: titles.get(one.key) ?? one.title })),
      );
    },
    "warning:accept": ({ clusterId, keys, ...decision }) => accept(clusterId, keys, decision),
    "warning:revoke": ({ clusterId, keys }) => revoke(clusterId, keys),
    "finding:dismiss": ({ clusterId, codes, reason = "", untilMs = null }) => {
      const keys = codes.map((code) => buildSubjectKey("event", code));
      return accept(clusterId, keys, { reason, untilMs });
    },
  };
}

function nameInLog({ key, code, title }: Acceptance): string {
  const kind = getSubjectKind(key);
  if (kind === "warning") return code;
  if (kind === "difference") return `accepted difference: ${readSubject(title?.facts).setting ?? code}`;
  return `accepted ${kind}: ${code}`;
}

function describeMissing(name: string, key: string): Message {
  const kind = getSubjectKind(key);
  const code = key.slice(kind.length + 1);
  if (kind === "risk") return createMessage("readiness/risk-gone", { name, code });
  if (kind === "difference") return createMessage("verify/drift.unknown-code", { code });
  return createMessage("request/warning-gone", { name });
}
