// Checks the configuration file, which a Flink process reads only when it starts.
import { createMessage } from "../../../../../contract/i18n/message";
import type { Warning } from "../../../../../contract/model/warning";
import { stateEffect, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { HostPrerequisite } from "../../../api/recovery";
import { findContainer } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { createValidatorCheck, listEditedFileChecks } from "../../../shared/start/next-start/checks";
import { buildReadConfigurationScript, parseConfigurationOutput } from "../../discovery/configuration";
import type { FlinkSnapshot, JobManager } from "../../model/types";
import { getOption, readHighAvailability } from "../../reading/options";
import { listReadCommands, type PlanContext } from "../lookups";
import { findProcessMember, listActiveJobs } from "../../snapshot";
import { findRecoveryDirectory } from "./recovery-files";
import { warnOfFailedCheck } from "../../../shared/safety/failed-check";

/**
 * Runs the tool with which Flink's start scripts load the file and compute the JVM's memory. Only the first line of
 * each exception and a YAML error's position leave the host, because the rest quotes the file.
 */
const validatorScript = `home=$1 directory=$2 command=$3
for java in "$(readlink "/proc/$4/exe")" "$JAVA_HOME/bin/java" java; do case $java in *java) command -v "$java" >/dev/null && break;; esac; done
for jar in "$home"/lib/flink-dist*.jar; do
  "$java" -Xmx64m -XX:TieredStopAtLevel=1 -cp "$home/bin/bash-java-utils.jar:$jar" org.apache.flink.runtime.util.bash.BashJavaUtils "$command" --configDir "$directory" 2>&1
  break
done | sed -nE 's/^(Exception in thread "main" |Caused by: )([a-z0-9]+[.])*//p; s/^ in .*, (line [0-9]+), column.*/(\\1)/p' | tr '\\n' ' '`;

/** A file without a memory size is not refused, because the start command may supply one. */
const complaint =
  /^(?!.*Either required fine-grained).*?(?:IllegalConfigurationException: |RuntimeException: (?=Error parsing YAML))(.*\S)/;

/** A process that is already down is not kept waiting for a JVM: its failed start loses nothing, and shows the same error. */
export function listFlinkStartChecks(snapshot: FlinkSnapshot, member: string): readonly HostPrerequisite[] {
  const daemon = findProcessMember(snapshot, member);
  if (daemon?.liveness.kind !== "value" || daemon.liveness.value.kind !== "running") return [];
  const { home, configurationDirectory: directory } = daemon.memberConfig.settings;
  if (directory === "") return [];
  const command = daemon.kind === "jobmanager" ? "GET_JM_RESOURCE_PARAMS" : "GET_TM_RESOURCE_PARAMS";
  const argv = [
    "/bin/sh",
    "-c",
    validatorScript,
    "sh",
    home,
    directory,
    command,
    String(daemon.liveness.value.pid),
  ] as const;
  const message = createMessage("flink/configuration-rejected", { member, directory, problem: "" });
  return [
    createValidatorCheck(daemon, { argv, complaint, message }),
    ...listEditedFileChecks(daemon, [`${directory}/config.yaml`, `${directory}/flink-conf.yaml`]),
  ];
}

/** A JobManager that comes back with other high availability options finds none of the jobs. */
export function assessEditedHighAvailability(
  { snapshot, lookUp }: PlanContext,
  daemon: JobManager,
): PartialRecoveryPlan {
  const { member, node, memberConfig, configuration, liveness } = daemon;
  const { home, configurationDirectory, control } = memberConfig.settings;
  if (configuration.kind !== "value" || liveness.kind !== "value" || liveness.value.kind !== "running") return {};
  // An entry script or the command line can override the file.
  if (listActiveJobs(snapshot).length === 0 || findContainer(parseServiceControl(control)) !== null) return {};
  const script = `grep -qa high-availability "/proc/$1/cmdline"; [ $? = 1 ] || exit\n${buildReadConfigurationScript()}`;
  const argv = ["/bin/sh", "-c", script, "sh", String(liveness.value.pid), configurationDirectory, home] as const;
  let warnings: readonly Warning[] = [];
  for (const command of listReadCommands(daemon, argv)) {
    const file = lookUp(node, {
      ask: { kind: "run", command },
      parse: (text) => parseConfigurationOutput({ argv: [] }, text),
    });
    warnings = warnOfFailedCheck("safety/check.next-start", member, file);
    if (file === null) break;
    if (file.kind !== "value" || !file.value.isRead) continue;
    const [now, { options }] = [configuration.value, file.value];
    const next = {
      ...now,
      ...readHighAvailability(options),
      highAvailabilityDirectory: getOption(options, "highAvailabilityDirectory"),
    };
    const isSame = next.electionPath === now.electionPath && findRecoveryDirectory(next) === findRecoveryDirectory(now);
    return stateEffect("possible-loss", isSame ? null : createMessage("flink/high-availability-edited", { member }));
  }
  return { warnings };
}
