import type { HostProcess } from "../../engines/api/discovery";
import { redactArguments, redactedMarker } from "../../engines/shared/control/launch";
import { findUnitBystanders, listAncestors, listUnitProcesses } from "../../engines/shared/control/process-table";
import {
  findCgroupUnit,
  findOrchestratorForUnit,
  hasPacemakerDropIn,
  isGenericLauncherUnit,
} from "../../engines/shared/control/systemd";
import type {
  Container,
  DetectedStartStopMethod,
  ExternalOrchestrator,
  SystemdUnit,
} from "../../engines/shared/control/service-control";
import type { ListedProcess, ProcessListing } from "./processes-listing";

/** What systemd and the container runtimes report about the listed processes. */
export interface SystemdAndContainerDetails {
  /** The properties of each unit, keyed by `getSystemdUnitKey`. */
  readonly units: ReadonlyMap<string, ReadonlyMap<string, string>>;
  /** The container of each process, keyed by PID. */
  readonly containers: ReadonlyMap<
    number,
    { readonly container: Container; readonly manager: ExternalOrchestrator | null }
  >;
}

export function getSystemdUnitKey({ unit, user }: SystemdUnit): string {
  return `${user?.uid ?? "system"}/${unit}`;
}

function listUnits({ cgroups, account }: ListedProcess): readonly SystemdUnit[] {
  const tracked = cgroups.filter((line) => /^0::|:name=systemd:/.test(line));
  return tracked.flatMap((line) => findCgroupUnit(line, account) ?? []);
}

/** Returns the systemd unit in the process's cgroup. The unit may also run other programs; `sharesUnit` checks that. */
export function findProcessSystemdUnit(process: ListedProcess): SystemdUnit | null {
  return process.isInContainer ? null : (listUnits(process).find(({ unit }) => !isGenericLauncherUnit(unit)) ?? null);
}

/** Describes a process, including how it is stopped and started. */
export function describeProcess(
  process: ListedProcess,
  listing: ProcessListing,
  serviceInfo: SystemdAndContainerDetails,
): HostProcess {
  const { pid, parentPid, name, argv, account, workingDirectory, namespacePid, environment } = process;
  const contained = serviceInfo.containers.get(pid);
  const found =
    contained === undefined
      ? findHostControl(process, listing, serviceInfo)
      : describeContainer(contained.container, serviceInfo);
  const manager = contained === undefined ? findManager(process, listing, serviceInfo) : contained.manager;
  return {
    pid,
    parentPid,
    name,
    argv,
    // Use root if the process runs in a container and its user is listed as "UNKNOWN". That happens if the container's
    // user has no account on the host.
    account: contained !== undefined && account === "UNKNOWN" ? "root" : account,
    program: process.one("program"),
    workingDirectory,
    outputFile: findOutputFile(process),
    service: manager === null ? found : { kind: "managed", manager, found },
    root: contained === undefined ? "" : `/proc/${pid}/root`,
    namespacePid,
    environment,
    container: found.kind === "container" ? found.container : null,
  };
}

/**
 * Returns the file that receives a process's standard output, or an empty string if the output goes to a pipe, socket,
 * device or deleted file.
 */
function findOutputFile(process: ListedProcess): string {
  const output = process.one("output");
  return output.startsWith("/") && !output.startsWith("/dev/") && !output.endsWith(" (deleted)") ? output : "";
}

function completeUnit(unit: SystemdUnit, { units }: SystemdAndContainerDetails): SystemdUnit {
  return {
    ...unit,
    ...(units.get(getSystemdUnitKey(unit))?.get("RemainAfterExit") === "yes" && { remainsActive: true }),
  };
}

function describeContainer(container: Container, serviceInfo: SystemdAndContainerDetails): DetectedStartStopMethod {
  const { unit } = container;
  return {
    kind: "container",
    container: unit === undefined ? container : { ...container, unit: completeUnit(unit, serviceInfo) },
  };
}

function findHostControl(
  process: ListedProcess,
  listing: ProcessListing,
  serviceInfo: SystemdAndContainerDetails,
): DetectedStartStopMethod {
  if (isUnderCloudera(process)) return describeLaunch(process, listing);
  const supervised = (name: string): string | null =>
    process.lines.find((line) => line.startsWith(`SUPERVISOR_${name}_NAME=`))?.split("=")[1] ?? null;
  const program = supervised("PROCESS");
  if (program !== null) {
    const group = supervised("GROUP");
    return { kind: "supervisor", program: group === null || group === program ? program : `${group}:${program}` };
  }
  // A child of supervisord must be controlled through supervisord, even if its program name is unknown. Stopping
  // supervisord's systemd unit instead would stop every program that supervisord runs.
  if (process.one("keeper") === "supervisord") return { kind: "supervisor", program: process.one("supervised") };
  if (process.one("keeper") === "runsv") return { kind: "runit", directory: process.one("directory") };
  const unit = findProcessSystemdUnit(process);
  return unit !== null && !sharesUnit(process, listing, serviceInfo)
    ? { kind: "systemd", ...completeUnit(unit, serviceInfo) }
    : describeLaunch(process, listing);
}

/** Returns true if the process's systemd unit also runs another program, which stopping the unit would stop too. */
export function sharesUnit(
  process: ListedProcess,
  { table }: ProcessListing,
  { units }: SystemdAndContainerDetails,
): boolean {
  const unit = findProcessSystemdUnit(process);
  if (unit === null) return false;
  const group = listUnitProcesses(table, unit.unit, unit.user?.uid);
  return findUnitBystanders(group, units.get(getSystemdUnitKey(unit)), process.pid).length > 0;
}

function describeLaunch(process: ListedProcess, listing: ProcessListing): DetectedStartStopMethod {
  const { workingDirectory, environment, withheld, required, name } = process;
  const { argv, isRedacted } = redactArguments(process.argv);
  const outputFile = findOutputFile(process);
  const [umask, maxOpenFiles] = [process.one("Umask:"), Number(process.one("open-files"))];
  return {
    kind: "plain",
    argv,
    workingDirectory,
    environment,
    processName: name,
    ...(withheld.length > 0 && { withheld }),
    ...(required.length > 0 && { required }),
    ...(isRedacted && { isRedacted: true, match: argv.filter((arg) => !arg.includes(redactedMarker)) }),
    ...(hasTwin(process, listing) && { hasTwin: true }),
    ...(outputFile !== "" && { outputFile }),
    ...(umask !== "" && { umask }),
    ...(maxOpenFiles > 0 && { maxOpenFiles }),
  };
}

function hasTwin(process: ListedProcess, { processes, table }: ProcessListing): boolean {
  const findMainClass = ({ argv }: ListedProcess) => argv.find((arg) => /^([a-z]\w*\.)+[A-Z]\w*$/.test(arg));
  return processes.some(
    (other) =>
      other !== process &&
      other.name === process.name &&
      findMainClass(other) === findMainClass(process) &&
      !table.some(({ pid, isWorker }) => pid === other.pid && isWorker),
  );
}

function isUnderCloudera({ argv, workingDirectory, environment }: ListedProcess): boolean {
  return [workingDirectory, ...argv, ...Object.values(environment)].some((text) =>
    text.includes("/cloudera-scm-agent/process/"),
  );
}

function findManager(
  process: ListedProcess,
  { table }: ProcessListing,
  { units }: SystemdAndContainerDetails,
): ExternalOrchestrator | null {
  const own = listUnits(process);
  const byUnit = own.map(({ unit }) => findOrchestratorForUnit(unit)).find((manager) => manager !== null);
  if (byUnit !== undefined) return byUnit;
  if (isUnderCloudera(process)) return "Cloudera Manager";
  const isResource =
    process.withheld.includes("OCF_RESOURCE_INSTANCE") ||
    own.some((unit) => hasPacemakerDropIn(units.get(getSystemdUnitKey(unit))?.get("DropInPaths") ?? "")) ||
    listAncestors(table, process.pid).some(({ name }) => name.startsWith("pacemaker"));
  if (isResource) return "Pacemaker";
  // Recognize a daemon managed by Ambari by its installation directory. Its systemd unit cannot be used for this,
  // because Ambari starts daemons through `su`, which moves them out of Ambari's unit.
  const isFromStack = process.argv.some((arg) => /\/usr\/(hdp|hdf|odp|bigtop|iop)\//.test(arg));
  return isFromStack && process.one("agent") === "ambari" ? "Ambari" : null;
}
