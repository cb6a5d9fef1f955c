// Finds out whether a server starts when its host boots. These probes start processes, so no poll runs them.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { parseKeyValueLines } from "../../../remote/probe/parse/key-values";
import { ParseError, ValueUnavailableError, type Probe } from "../../../remote/probe/probe";
import type { Command } from "../../../remote/ssh/access";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { loadScript } from "../../../remote/ssh/script";
import { startCheckDirectory } from "../start/peer-check/script";
import { buildContainerRuntimeCommand } from "./container";
import { getUnderlyingProcessControl, type Container, type ServiceControl, type SystemdUnit } from "./service-control";
import { buildSystemctlCommand, buildSystemctlScriptCommand } from "./systemd";

const unitBootScript = loadScript(new URL("./unit-boot.sh", import.meta.url));
const launchersScript = loadScript(new URL("./boot-launchers.sh", import.meta.url));

/** One of the conditions under which a boot starts a server. A probe that cannot decide has no value. */
export type BootCondition =
  | { readonly isMet: true; readonly hasStartCheck?: boolean; readonly disable?: Command }
  | { readonly isMet: false; readonly reason: Message; readonly enable?: Command };

export interface BootingServer {
  readonly member: string;
  readonly node: string;
  readonly account: string;
  readonly control: ServiceControl | null;
}

/** Returns the probes of all conditions, or the reason why the host cannot show them. */
export function createBootProbes(server: BootingServer): readonly Probe<BootCondition>[] | Message {
  const { member, node, control } = server;
  const manager = control?.kind === "commands" ? control.found : control;
  if (manager?.kind === "managed") return createMessage("control/boot.managed", { member, manager: manager.manager });
  const own = getUnderlyingProcessControl(control);
  switch (own?.kind) {
    case undefined:
      return createMessage("control/unknown", { node });
    case "systemd":
      return [createUnitProbe(server, own)];
    case "container":
      return createContainerProbes(server, own.container);
    case "supervisor":
      return [createSupervisorProbe(server, own.program)];
    case "runit":
      return [createRunitProbe(server, own.directory)];
    case "plain":
    case "script":
      return [createLauncherProbe(server)];
  }
}

function createCommandProbe(command: Command, parse: (text: string) => BootCondition): Probe<BootCondition> {
  return { ask: { kind: "run", command }, parse, deadlineMs: 20_000 };
}

function createUnitProbe(server: BootingServer, unit: SystemdUnit): Probe<BootCondition> {
  const command = buildSystemctlScriptCommand(unit, unitBootScript, startCheckDirectory, unit.user?.account ?? "");
  return createCommandProbe(unit.user === undefined ? { argv: command.argv } : command, (text) =>
    parseUnitBoot(server, unit, text),
  );
}

/**
 * Parses output such as the following. `Through` is absent if nothing pulls the unit in at boot.
 * ```
 * LoadState=loaded
 * StartCheck=yes
 * Through=postgresql.service
 * ```
 */
function parseUnitBoot({ node }: BootingServer, control: SystemdUnit, text: string): BootCondition {
  const [shown, { unit, user }] = [parseKeyValueLines(text), control];
  const state = shown.get("LoadState");
  if (state === undefined) throw new ParseError("the unit's load state", text);
  const notLoaded = createMessage("control/unit-not-loaded", { node, unit, state });
  // The server runs, so it has been moved to another unit, or its runtime was installed under another name.
  if (state === "not-found") throw new ValueUnavailableError(notLoaded);
  if (state !== "loaded") return { isMet: false, reason: notLoaded };
  if (!shown.has("Through")) {
    const enable = buildSystemctlCommand(control, "enable", unit);
    return { isMet: false, reason: createMessage("control/boot.disabled", { node, unit }), enable };
  }
  if (user !== undefined && shown.has("Linger")) {
    const reason = createMessage("control/boot.no-linger", { node, unit, account: user.account });
    return { isMet: false, reason, enable: { argv: ["loginctl", "enable-linger", user.account], runAs: "root" } };
  }
  return {
    isMet: true,
    hasStartCheck: shown.has("StartCheck"),
    disable: buildSystemctlCommand(control, "disable", unit),
  };
}

function createContainerProbes(server: BootingServer, container: Container): readonly Probe<BootCondition>[] | Message {
  const { runtime, name, unit, ownerUid, runAs } = container;
  if (unit !== undefined) return [createUnitProbe(server, unit)];
  if (runtime === "other") return createMessage("control/runtime-unknown", { node: server.node });
  const inspect = buildContainerRuntimeCommand(container, "inspect", "-f", "{{.HostConfig.RestartPolicy.Name}}", name);
  const policy = createCommandProbe(inspect, (text) => parseRestartPolicy(server, container, text));
  const runtimeUnit = runtime === "docker" ? "docker.service" : "podman-restart.service";
  if (ownerUid === undefined) return [policy, createUnitProbe(server, { unit: runtimeUnit })];
  const user = { account: runAs === "" ? server.account : runAs, uid: ownerUid };
  return [policy, createUnitProbe(server, { unit: runtimeUnit, user })];
}

/** Parses a policy such as `unless-stopped`. Neither runtime applies `on-failure` after a boot. */
function parseRestartPolicy({ node }: BootingServer, container: Container, text: string): BootCondition {
  const [policy, { name, canUpdatePolicy }] = [text.trim() || "no", container];
  const update = (to: string): Command => buildContainerRuntimeCommand(container, "update", `--restart=${to}`, name);
  if (policy === "always" || policy === "unless-stopped")
    return { isMet: true, ...(canUpdatePolicy && { disable: update("on-failure") }) };
  if (policy !== "no" && policy !== "on-failure") throw new ParseError("the container's restart policy", text);
  const reason = createMessage("control/boot.policy", { node, name, policy });
  return { isMet: false, reason, ...(canUpdatePolicy && { enable: update("always") }) };
}

/** Parses the lines of `supervisorctl avail`, such as `redis   in use   auto   999:999`. */
function createSupervisorProbe({ node }: BootingServer, program: string): Probe<BootCondition> {
  return createCommandProbe({ argv: ["supervisorctl", "avail"], runAs: "root" }, (text) => {
    const line = text.split("\n").find((one) => one.split(/\s+/)[0] === program);
    if (line === undefined) throw new ParseError(`the program ${program}`, text);
    return /\sauto\s/.test(line)
      ? { isMet: true }
      : { isMet: false, reason: createMessage("control/boot.no-autostart", { node, program }) };
  });
}

function createRunitProbe({ node }: BootingServer, directory: string): Probe<BootCondition> {
  const path = `${directory}/down`;
  return {
    ask: { kind: "read", script: `[ -e ${quoteShellArgs([path])} ] && echo down || echo up` },
    parse: (text) =>
      text.trim() === "up"
        ? { isMet: true, disable: { argv: ["touch", path], runAs: "root" } }
        : {
            isMet: false,
            reason: createMessage("control/boot.down-file", { node, path }),
            enable: { argv: ["rm", path], runAs: "root" },
          },
  };
}

function createLauncherProbe({ member, node, account }: BootingServer): Probe<BootCondition> {
  const command: Command = { argv: ["/bin/sh", "-c", launchersScript], ...(account !== "" && { runAs: account }) };
  return createCommandProbe(command, (text) => {
    const places = text.trim().split("\n").join(", ");
    if (places !== "") throw new ValueUnavailableError(createMessage("control/boot.launchers", { member, places }));
    return { isMet: false, reason: createMessage("control/boot.by-hand", { member, node }) };
  });
}
