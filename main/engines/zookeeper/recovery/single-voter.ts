// ZooKeeper 3.4 has no `standaloneEnabled`. With one voter it runs standalone, or does not start if an observer is listed.
import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { bindArguments, loadScript } from "../../../remote/ssh/script";
import type { PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup } from "../../api/recovery";
import { getStartArguments } from "../../shared/control/launch-commands";
import { getUnderlyingProcessControl, parseServiceControl } from "../../shared/control/service-control";
import { getFileOwner, readOnHost } from "../../shared/start/server-files/read";
import { readSettings } from "./safety/configuration";
import type { ZookeeperServer } from "../snapshot";

const listJarsScript = loadScript(new URL("./list-jars.sh", import.meta.url));

/** Checks that a server can be the only voter of its ensemble. */
export function checkSingleVoter(server: ZookeeperServer, lookUp: PlanLookup): PartialRecoveryPlan {
  const { member } = server;
  if (readSettings(server, lookUp).settings.has("dynamicConfigFile")) return {};
  const releases = new Set(readJarList(server, lookUp).match(/(?<=\bzookeeper-)\d+\.\d+(?=\.\d\S*\.jar$)/gm));
  if (releases.size > 0 && !releases.has("3.4")) return {};
  return releases.size === 1
    ? { blockers: [createMessage("zookeeper/single-voter-unsupported", { member })] }
    : { warnings: [createWarning("zookeeper/warning.single-voter-unchecked", ["start-fails unchecked"], { member })] };
}

/** A server without a quorum does not report its version, so it is taken from the name of its jar. */
function readJarList(server: ZookeeperServer, lookUp: PlanLookup): string {
  const { liveness, memberConfig } = server;
  const control = getUnderlyingProcessControl(parseServiceControl(memberConfig.settings.control));
  const pid = liveness.kind === "value" && liveness.value.kind === "running" ? String(liveness.value.pid) : "";
  const unit = control?.kind === "systemd" ? control.unit : "";
  const command =
    control?.kind === "plain" || control?.kind === "script"
      ? [...getStartArguments(control), control.environment?.["CLASSPATH"] ?? ""]
      : [];
  const script = bindArguments(listJarsScript, [pid, unit, ...command]);
  const text = readOnHost(server, lookUp, script, [getFileOwner(server), null]);
  return typeof text === "string" ? text : "";
}
