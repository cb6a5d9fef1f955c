// Reads a server's fingerprint with one command.
import { isIP } from "node:net";
import type { Inquiry, InvestigatedServer } from "../../../engines/api/investigation";
import { getUnderlyingProcessControl, parseServiceControl } from "../../../engines/shared/control/service-control";
import { isGenericLauncherUnit } from "../../../engines/shared/control/systemd";
import { isInContainer } from "../../../engines/shared/investigate/check-link";
import { listDirectories } from "../../../engines/shared/investigate/check-paths";
import { listHostPaths } from "../../../engines/shared/investigate/path-state";
import { runWithMostRights } from "../../../engines/shared/investigate/run-script";
import type { Reading } from "../../../remote/probe/probe";
import { loadScript } from "../../../remote/ssh/script";
import { parseHostState, type Fingerprint, type HostState } from "./fingerprint";

const script = loadScript(new URL("./fingerprint.sh", import.meta.url));
const maxNames = 6;

/** Whatever `reference` has is looked for too, because a server that has lost a file no longer names it. */
export function readHostState(
  { read, servers, nowMs }: Pick<Inquiry<unknown>, "read" | "servers" | "nowMs">,
  server: InvestigatedServer,
  reference: Fingerprint | null,
  { isExamined = false } = {},
): Promise<Reading<HostState>> {
  const { node, pid = null, clockOffsetMs = null } = server;
  // A container has its own accounts, processes and names.
  const isOnHost = !isInContainer(server);
  const account = isOnHost ? server.account : "";
  const leadersFirst = servers.toSorted((one, other) => Number(other.leads) - Number(one.leads));
  const names = reference ? Object.keys(reference.values.name) : [node, ...leadersFirst.map((one) => one.node)];
  const args = [
    findUnit(server),
    isOnHost ? String(pid ?? "") : "",
    account,
    [...new Set(names)]
      .filter((name) => isOnHost && /^\w[\w.-]*$/.test(name) && isIP(name) === 0)
      .slice(0, maxNames)
      .join(" "),
    [...listHostPaths(server, server.files.configuration), ...Object.keys(reference?.files ?? {})].join("\n"),
    [...listHostPaths(server, listDirectories(server)), ...Object.keys(reference?.values.mount ?? {})].join("\n"),
    Object.keys(reference?.paths ?? {}).join("\n"),
    isExamined ? "examined" : "",
  ];
  const parse = (text: string): HostState => parseHostState(text, { takenAt: nowMs, pid, clockOffsetMs, account });
  return runWithMostRights(read, { node, account }, { script, args, parse, deadlineMs: 35_000 });
}

function findUnit({ control }: InvestigatedServer): string {
  const service = getUnderlyingProcessControl(parseServiceControl(control));
  return service?.kind === "systemd" && service.user === undefined && !isGenericLauncherUnit(service.unit)
    ? service.unit
    : "";
}
