import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { ServiceControl } from "../service-control";
import { startArguments } from "./launch-commands";
import { findUnitManager, isGeneralUnit } from "./systemd";

/**
 * Lists the reasons why a server cannot be stopped or started that follow from its control method alone, without
 * querying the host.
 */
export function findControlObjections(control: ServiceControl, node: string): readonly Sentence[] {
  switch (control.kind) {
    case "managed":
      return [sentence("control/managed", { node, manager: control.manager })];
    case "systemd": {
      const manager = findUnitManager(control.unit);
      if (manager !== null) return [sentence("control/managed", { node, manager })];
      return isGeneralUnit(control.unit) ? [sentence("control/unit-general", { node, unit: control.unit })] : [];
    }
    case "container": {
      const { runtime, name, isRemovedOnStop, unit } = control.container;
      if (runtime === "other") return [sentence("control/runtime-unknown", { node })];
      return isRemovedOnStop && unit === undefined ? [sentence("control/container-removed", { node, name })] : [];
    }
    case "plain":
    case "script": {
      const [program, ...words] = startArguments(control);
      if (control.isRedacted) return [sentence("control/arguments-withheld", { node, program })];
      if (control.workingDirectory === "") return [sentence("control/surroundings-unread", { node, program })];
      // Earlier releases stored no environment, and Hadoop's scripts pass the class path in it.
      const lacksClassPath =
        control.environment === undefined &&
        /(^|\/)java$/.test(program) &&
        !words.some((word) => /^(-cp|-classpath|--class-path(=.*)?|-jar)$/.test(word));
      return lacksClassPath ? [sentence("control/environment-not-stored", { node, program })] : [];
    }
    case "commands":
      return control.stop === "" || control.start === "" ? [sentence("control/commands-incomplete", { node })] : [];
    case "supervisor":
    case "runit":
      return [];
  }
}
