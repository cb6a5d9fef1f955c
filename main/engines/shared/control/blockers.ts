import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { ServiceControl } from "./service-control";
import { getStartArguments } from "./launch-commands";
import { findOrchestratorForUnit, isGenericLauncherUnit } from "./systemd";

/**
 * Lists the reasons why a server cannot be stopped or started, based only on its stored start method. The host is not
 * queried.
 */
export function listUnsupportedStopStartReasons(control: ServiceControl, node: string): readonly Message[] {
  switch (control.kind) {
    case "managed":
      return [createMessage("control/managed", { node, manager: control.manager })];
    case "systemd": {
      const manager = findOrchestratorForUnit(control.unit);
      if (manager !== null) return [createMessage("control/managed", { node, manager })];
      return isGenericLauncherUnit(control.unit)
        ? [createMessage("control/unit-general", { node, unit: control.unit })]
        : [];
    }
    case "container": {
      const { runtime, name, isRemovedOnStop, unit } = control.container;
      if (runtime === "other") return [createMessage("control/runtime-unknown", { node })];
      return isRemovedOnStop && unit === undefined ? [createMessage("control/container-removed", { node, name })] : [];
    }
    case "plain":
    case "script": {
      const [program, ...words] = getStartArguments(control);
      if (control.isRedacted) return [createMessage("control/arguments-withheld", { node, program })];
      if (control.workingDirectory === "") return [createMessage("control/surroundings-unread", { node, program })];
      // Detect a Java server that cannot be started because its class path was not saved. Hadoop's scripts pass the
      // class path in an environment variable, and earlier Evenkeel releases did not save the environment.
      const lacksClassPath =
        control.environment === undefined &&
        /(^|\/)java$/.test(program) &&
        !words.some((arg) => /^(-cp|-classpath|--class-path(=.*)?|-jar)$/.test(arg));
      return lacksClassPath ? [createMessage("control/environment-not-stored", { node, program })] : [];
    }
    case "commands":
      return control.stop === "" || control.start === ""
        ? [createMessage("control/commands-incomplete", { node })]
        : [];
    case "supervisor":
    case "runit":
      return [];
  }
}
