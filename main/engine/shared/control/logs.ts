import type { LogSource } from "../../engine";
import { controlOf, findDirectControl, type Unit } from "../service-control";
import { runtimeCommand } from "./container";
import { isGeneralUnit } from "./systemd";

/** Lists the places where the member's service manager or container runtime collects its output. */
export function controlLogSources(controlSetting: string): readonly LogSource[] {
  const control = findDirectControl(controlOf(controlSetting));
  if (control?.kind === "systemd") return isGeneralUnit(control.unit) ? [] : [describeJournal(control)];
  if (control?.kind !== "container") return [];
  const { container } = control;
  const journal = container.unit === undefined ? [] : [describeJournal(container.unit)];
  if (container.runtime === "other") return journal;
  return [{ kind: "container", command: runtimeCommand(container, "logs"), name: container.name }, ...journal];
}

function describeJournal({ unit, user }: Unit): LogSource {
  return { kind: "journal", unit, ...(user !== undefined && { uid: user.uid }) };
}
