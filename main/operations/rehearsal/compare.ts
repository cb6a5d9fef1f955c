// Decides whether a cluster is as it was before a rehearsal.
import { readSubject } from "../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { buildTopology } from "../../../contract/logic/build-topology";
import { listRootCauseFindings } from "../../../contract/logic/findings";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import type { SettingRules } from "../../engines/shared/verify/api";
import { listSettingChanges, type ServerSettings } from "../../monitor/verify/drift";

export interface ClusterState {
  readonly assessment: Assessment;
  readonly rules: SettingRules;
  /** The running settings of the servers that report them. */
  readonly settings: readonly ServerSettings[];
  /** The servers whose settings should have been read, and were not. */
  readonly unread: readonly string[];
}

/** With another leader, the roles and whatever follows from them are bound to differ, and are left out. */
export function listDifferences(before: ClusterState, after: ClusterState, hasSameLeader: boolean): readonly Message[] {
  const [old, now] = [before.assessment, after.assessment];
  return [
    ...(hasSameLeader ? [...listRoleChanges(old, now), ...listLinkChanges(old, now)] : []),
    ...listChangedSettings(before, after, hasSameLeader),
    ...listNewFindings(old, now),
  ];
}

/** Says what the comparison covered. */
export function describeSameState(before: ClusterState, after: ClusterState): readonly Message[] {
  const unread = [...new Set([...before.unread, ...after.unread])];
  const isCompared = before.settings.length > 0 && unread.length === 0;
  return [
    createMessage(isCompared ? "rehearsal/same.with-settings" : "rehearsal/same"),
    ...(unread.length === 0 ? [] : [createMessage("rehearsal/settings-unread", { members: formatNameList(unread) })]),
  ];
}

function listRoleChanges(before: Assessment, after: Assessment): readonly Message[] {
  return before.members.flatMap(({ member, role: old }) => {
    const now = after.members.find((one) => one.member === member)?.role;
    if (old.state !== "known" || (now?.state === "known" && now.value === old.value)) return [];
    const role = now?.state === "known" ? now.value : "rehearsal/unreadable";
    return createMessage("rehearsal/differs.role", { member, old: old.value, role });
  });
}

function listLinkChanges(before: Assessment, after: Assessment): readonly Message[] {
  const listFlowing = (assessment: Assessment): readonly { readonly from: string; readonly to: string }[] =>
    buildTopology(assessment).groups.flatMap(({ links }) => links.filter(({ state }) => state === "flows"));
  const flowing = listFlowing(after);
  return listFlowing(before)
    .filter((old) => !flowing.some(({ from, to }) => from === old.from && to === old.to))
    .map(({ from: old, to: member }) => {
      const source = flowing.find(({ to }) => to === member)?.from;
      return source === undefined
        ? createMessage("rehearsal/differs.no-source", { member, old })
        : createMessage("rehearsal/differs.source", { member, old, source });
    });
}

function listChangedSettings(before: ClusterState, after: ClusterState, hasSameLeader: boolean): readonly Message[] {
  const { rules } = after;
  return after.settings
    .flatMap((server) => {
      const old = before.settings.find(({ member }) => member === server.member);
      return old === undefined ? [] : listSettingChanges(old.values, server, rules);
    })
    .filter(({ facts }) => hasSameLeader || rules.perRole?.test(String(readSubject(facts).setting)) !== true);
}

/** A host's load or an old backup is not the rehearsal's doing. */
function listNewFindings(before: Assessment, after: Assessment): readonly Message[] {
  const isServerFault = ({ code, level }: Finding): boolean =>
    code.startsWith(`${after.engine}/`) && (level === "degraded" || level === "critical");
  return listRootCauseFindings(after.findings)
    .filter((one) => isServerFault(one) && !before.findings.some(({ code }) => code === one.code))
    .map(({ code, facts }) => ({ code, facts }));
}
