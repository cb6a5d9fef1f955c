// Passes the accepted events to the engines that remember events, in a member setting.
import { getSubjectKind } from "../../../contract/logic/acceptance";
import type { Acceptance } from "../../../contract/model/accepted-warnings";
import type { AnyEngine } from "../../engines/api/engine";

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
        const { dismissalSetting } = opened.health;
        if (dismissalSetting === undefined) return use(opened);
        return use({
          ...opened,
          reading: {
            ...opened.reading,
            snapshot: (members) => {
              const codes = listClosedCodes().join(",");
              const informed = members.map((one) => {
                const settings = { ...one.memberConfig.settings, [dismissalSetting]: codes };
                return { ...one, memberConfig: { ...one.memberConfig, settings } };
              });
              return opened.reading.snapshot(informed);
            },
          },
        });
      }),
  };
}
