import type { LogSource } from "../../api/logs";
import { parseServiceControl, getUnderlyingProcessControl, type SystemdUnit } from "./service-control";
import { buildContainerRuntimeCommand } from "./container";
import { isGenericLauncherUnit } from "./systemd";
import { listStoppedUnits } from "./bootstrap-unit";

/** Lists the places where the member's service manager or container runtime collects its output. */
export function listServiceLogSources(controlSetting: string): readonly LogSource[] {
  const control = getUnderlyingProcessControl(parseServiceControl(controlSetting));
  if (control?.kind === "systemd")
    return isGenericLauncherUnit(control.unit)
      ? []
      : listStoppedUnits(control).map((unit) => describeJournal({ ...control, unit }));
  if (control?.kind !== "container") return [];
  const { container } = control;
  const journal = container.unit === undefined ? [] : [describeJournal(container.unit)];
  if (container.runtime === "other") return journal;
  return [
    { kind: "container", command: buildContainerRuntimeCommand(container, "logs"), name: container.name },
    ...journal,
  ];
}

function describeJournal({ unit, user }: SystemdUnit): LogSource {
  return { kind: "journal", unit, ...(user !== undefined && { uid: user.uid }) };
}
