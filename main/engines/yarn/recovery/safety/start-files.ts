import { createMessage } from "../../../../../contract/i18n/message";
import type { HadoopConfiguration } from "../../../shared/hadoop/configuration";
import { createStartFileChecks } from "../../../shared/hadoop/start-files/checks";
import { findNamedFile, isSound } from "../../../shared/hadoop/start-files/differences";
import { listCommonFileFaults, type FileFault } from "../../../shared/hadoop/start-files/faults";
import type { StartFiles } from "../../../shared/hadoop/start-files/probes";
import type { YarnDaemon, YarnSnapshot } from "../../snapshot";
import { listCapacityMistakes, checkLimitOrder, type QueueSettings } from "./capacity-queues";
import { listAllocationMistakes } from "./fair-queues";
import { allocationFileSetting, getYarnFileSpec } from "./file-spec";
import { createMistake, type Mistake } from "./mistakes";

export const yarnFileChecks = createStartFileChecks<YarnDaemon, YarnSnapshot>(
  "yarn",
  getYarnFileSpec,
  listYarnFileFaults,
);

export function listYarnFileFaults(daemon: YarnDaemon): readonly FileFault[] {
  const { member, startFiles } = daemon;
  const isHadoop2 =
    daemon.kind === "resourcemanager" &&
    daemon.info.kind === "value" &&
    daemon.info.value.version?.startsWith("2.") === true;
  if (startFiles === null) return [];
  const toFaults = (source: FileFault["source"], file: string, mistakes: readonly Mistake[]): readonly FileFault[] =>
    mistakes.map(({ code, details }) => ({
      message: createMessage(code, { ...details, member, file }),
      start: "fails",
      source,
    }));
  return [
    ...listCommonFileFaults(member, startFiles),
    ...toFaults(
      "site",
      "yarn-site.xml",
      isSound(startFiles.site) ? listLimitMistakes(startFiles.site.configuration) : [],
    ),
    ...startFiles.named.flatMap((file) =>
      toFaults(file.role, file.path, listSchedulerMistakes(startFiles, file, isHadoop2)),
    ),
  ];
}

/** Returns the Capacity Scheduler's settings, which may also be in the site files. Null if they were not read. */
export function findQueueSettings(files: StartFiles | null): QueueSettings | null {
  const file = findNamedFile(files, "queues");
  if (files === null || !isSound(file)) return null;
  const [own, site] = [file.configuration, files.site.configuration];
  return { setting: (name) => own.setting(name) ?? site.setting(name), names: [...own.names, ...site.names] };
}

function listSchedulerMistakes(
  files: StartFiles,
  file: StartFiles["named"][number],
  isHadoop2: boolean,
): readonly Mistake[] {
  const settings = file.role === "queues" ? findQueueSettings(files) : null;
  if (settings !== null) return listCapacityMistakes(settings, isHadoop2);
  if (file.role !== "allocations") return [];
  // The Fair Scheduler does without an allocation file that it cannot find on the class path.
  const isRequired = files.site.configuration.setting(allocationFileSetting)?.endsWith(file.path) === true;
  if (file.state === "absent") return isRequired ? [createMistake("yarn/file.missing")] : [];
  return isSound(file) ? listAllocationMistakes(file.text) : [];
}

function listLimitMistakes({ setting }: HadoopConfiguration): readonly Mistake[] {
  return ["mb", "vcores"].flatMap(
    (unit) =>
      checkLimitOrder(
        setting,
        `yarn.scheduler.minimum-allocation-${unit}`,
        `yarn.scheduler.maximum-allocation-${unit}`,
      ) ?? [],
  );
}
