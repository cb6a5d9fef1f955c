import { createMessage, type Message } from "../../../contract/i18n/message";
import type { HostProcess } from "../../engines/api/discovery";
import { hasZeroExitCode, runElevated, runIfSudoAllows } from "../../engines/shared/control/host-access";
import { buildShowUnitCommand } from "../../engines/shared/control/systemd";
import type { Container, SystemdUnit } from "../../engines/shared/control/service-control";
import { parseKeyValueLines } from "../../remote/probe/parse/key-values";
import type { CommandLimits, CommandOutput, HostSshClient } from "../../remote/ssh/access";
import { SshError } from "../../remote/ssh/ssh-error";
import { inspectContainers } from "./processes-containers";
import {
  describeProcess,
  findProcessSystemdUnit,
  getSystemdUnitKey,
  sharesUnit,
  type SystemdAndContainerDetails,
} from "./processes-control";
import { loadKnownPrograms } from "../../engines/registry";
import { buildListProcessesScript, parseProcessListing, type ProcessListing } from "./processes-listing";

const limits: CommandLimits = { deadlineMs: 20_000, maxBytes: 8 << 20 };

/** Lists the processes of a host whose name matches one of the shell patterns. Throws SshError. */
export async function listProcesses(access: HostSshClient, names: readonly string[]): Promise<readonly HostProcess[]> {
  return (await inspectProcesses(access, names)).processes;
}

/** Like `listProcesses`, but also reports what could not be read because of missing privileges. */
export async function inspectProcesses(
  access: HostSshClient,
  names: readonly string[],
): Promise<{ readonly processes: readonly HostProcess[]; readonly problems: readonly Message[] }> {
  const { listing, problems } = await readListing(access, names);
  const { containers, problems: containerProblems } = await inspectContainers(access, listing);
  const details = { containers, units: await showUnits(access, listing, [...containers.values()]) };
  const isShared = listing.processes.some((process) => sharesUnit(process, listing, details));
  const settled = isShared ? await dropExitedProcesses(access, listing) : listing;
  return { processes: describeAll(settled, details), problems: [...problems, ...containerProblems] };
}

/**
 * Removes the rows of processes that have exited since the listing. A unit's start or reload command may have ended
 * before systemd was asked for its control process, and would then pass for another program in the unit.
 */
async function dropExitedProcesses(access: HostSshClient, listing: ProcessListing): Promise<ProcessListing> {
  const later = (await readListing(access, [])).listing;
  // A listing that lacks the rights of the first one proves no exit.
  if (later.isHidden) return listing;
  const alive = new Set([...later.table, ...listing.processes].map(({ pid }) => pid));
  return { ...listing, table: listing.table.filter(({ pid }) => alive.has(pid)) };
}

/** Lists the processes as the login user, and again through sudo if that user cannot see enough. */
async function readListing(
  access: HostSshClient,
  names: readonly string[],
): Promise<{ readonly listing: ProcessListing; readonly problems: readonly Message[] }> {
  const argv = ["/bin/sh", "-c", buildListProcessesScript(await loadKnownPrograms()), "sh", ...names] as const;
  const listing = parseCompleteListing(access.node, await access.run({ argv }, limits));
  const { systemWithoutProc: system } = listing;
  if (system !== null) {
    const code = system === "Linux" ? "control/proc-not-mounted" : "control/not-linux";
    return { listing, problems: [createMessage(code, { node: access.node, system })] };
  }
  if (listing.isHidden) {
    const { output, problem } = await runElevated(access, argv, limits);
    return {
      listing: parseCompleteListing(access.node, output),
      problems: problem === null ? [] : [createMessage("control/hidepid", problem.facts)],
    };
  }
  const closed = listing.processes.filter(({ workingDirectory }) => workingDirectory === "");
  if (closed.length === 0) return { listing, problems: [] };
  // Ask the user for a sudo password only if it is really needed. systemd can supply the details of a process that the
  // SSH user cannot read, unless the process runs in a container, has no systemd unit, or names its configuration file
  // by a relative path.
  const mayPrompt = closed.some(
    (process) =>
      process.isInContainer ||
      findProcessSystemdUnit(process) === null ||
      process.argv.some((arg) => /^[^/-][^=]*\.(conf|cfg|ya?ml|properties)$/.test(arg)),
  );
  const elevated = await runIfSudoAllows(access, { argv, runAs: "root" }, limits, mayPrompt);
  return {
    listing: elevated !== null && hasZeroExitCode(elevated) ? parseProcessListing(elevated.stdout) : listing,
    problems: [],
  };
}

/** A listing that was cut short would make the servers at its end look stopped. */
function parseCompleteListing(node: string, { ending, stdout }: CommandOutput): ProcessListing {
  if (ending.kind === "timed-out") throw new SshError("deadline", node, { deadlineMs: limits.deadlineMs });
  if (ending.kind === "lost") throw new SshError("link-lost", node, { problem: ending.kind });
  return parseProcessListing(stdout);
}

async function showUnits(
  access: HostSshClient,
  { processes }: ProcessListing,
  containers: readonly { readonly container: Container }[],
): Promise<SystemdAndContainerDetails["units"]> {
  const found = [
    ...processes.map(findProcessSystemdUnit),
    ...containers.map(({ container }) => container.unit ?? null),
  ];
  const units = new Map(
    found.filter((unit): unit is SystemdUnit => unit !== null).map((unit) => [getSystemdUnitKey(unit), unit]),
  );
  const shown = [...units].map(async ([name, unit]) => {
    const command = buildShowUnitCommand(unit, ["MainPID", "ControlPID", "RemainAfterExit", "DropInPaths"]);
    return [name, parseKeyValueLines((await runIfSudoAllows(access, command, limits))?.stdout ?? "")] as const;
  });
  return new Map(await Promise.all(shown));
}

function describeAll(listing: ProcessListing, details: SystemdAndContainerDetails): readonly HostProcess[] {
  return listing.processes.map((process) => describeProcess(process, listing, details));
}

/** Parses the output of the listing script without querying systemd or a container runtime. */
export function parseProcesses(text: string): readonly HostProcess[] {
  return describeAll(parseProcessListing(text), { containers: new Map(), units: new Map() });
}
