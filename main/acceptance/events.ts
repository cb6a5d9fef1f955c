// Connects accepted events with the member setting in which engines, and earlier versions, keep their codes.
import { buildSubjectKey, getSubjectKind } from "../../contract/logic/acceptance";
import type { Acceptance } from "../../contract/model/accepted-warnings";
import type { Cluster, Member } from "../../contract/model/inventory";
import type { AnyEngine } from "../engine/api/engine";
import { findEngine } from "../engine/find-engine";

const findSetting = (cluster: Cluster): string | undefined =>
  findEngine(cluster).open(({ dismissalSetting }) => dismissalSetting);

const listCodes = ({ settings }: Member, setting: string): string[] =>
  String(settings[setting] ?? "").match(/[^\s,]+/g) ?? [];

export function listDismissals(cluster: Cluster): Acceptance[] {
  const setting = findSetting(cluster);
  if (setting === undefined) return [];
  const codes = new Set(cluster.members.flatMap((member) => listCodes(member, setting)));
  return [...codes].map((code) => ({
    key: buildSubjectKey("event", code),
    code,
    reason: "",
    operator: "",
    at: 0,
    untilMs: null,
  }));
}

export function removeDismissals(cluster: Cluster, keys: ReadonlySet<string>): Cluster {
  const setting = findSetting(cluster);
  if (setting === undefined) return cluster;
  const members = cluster.members.map((member) => {
    const codes = listCodes(member, setting);
    const kept = codes.filter((code) => !keys.has(buildSubjectKey("event", code)));
    if (kept.length === codes.length) return member;
    return { ...member, settings: { ...member.settings, [setting]: kept.join(",") } };
  });
  return { ...cluster, members };
}

/** Tells an engine which events are accepted without an end, so that it need not remember an ended job for ever. */
export function addClosedEvents(engine: AnyEngine, listAcceptances: () => readonly Acceptance[]): AnyEngine {
  const listClosedCodes = (): string[] =>
    listAcceptances()
      .filter(({ key, untilMs }) => getSubjectKind(key) === "event" && untilMs === null)
      .map(({ code }) => code);
  return {
    ...engine,
    open: (use) =>
      engine.open((opened) => {
        const { dismissalSetting } = opened;
        if (dismissalSetting === undefined) return use(opened);
        return use({
          ...opened,
          snapshot: (members) => {
            const codes = listClosedCodes().join(",");
            const informed = members.map((one) => {
              const settings = { ...one.memberConfig.settings, [dismissalSetting]: codes };
              return { ...one, memberConfig: { ...one.memberConfig, settings } };
            });
            return opened.snapshot(informed);
          },
        });
      }),
  };
}
