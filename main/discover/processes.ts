import { sentence, type Sentence } from "../../contract/i18n/message";
import type { HostProcess } from "../engine/engine";
import { hasSucceeded, runElevated, runIfAllowed } from "../engine/shared/control/host-access";
import { showUnit } from "../engine/shared/control/systemd";
import type { Container, Unit } from "../engine/shared/service-control";
import { pairsOf } from "../probe/parse/key-values";
import type { Limits, NodeAccess } from "../ssh/access";
import { inspectContainers } from "./processes-containers";
import { describeProcess, findUnit, nameUnit, type HostFacts } from "./processes-control";
import { listScript, parseListing, type Listing } from "./processes-listing";

const limits: Limits = { deadlineMs: 20_000, maxBytes: 8 << 20 };

/** Lists the processes of a host whose name matches one of the shell patterns. Throws SshError. */
export async function listProcesses(access: NodeAccess, names: readonly string[]): Promise<readonly HostProcess[]> {
  return (await inspectProcesses(access, names)).processes;
}

/** Like `listProcesses`, but also reports what could not be read because of missing privileges. */
export async function inspectProcesses(
  access: NodeAccess,
  names: readonly string[],
): Promise<{ readonly processes: readonly HostProcess[]; readonly problems: readonly Sentence[] }> {
  const { listing, problems } = await readListing(access, names);
  const { containers, problems: containerProblems } = await inspectContainers(access, listing);
  const facts = { containers, units: await showUnits(access, listing, [...containers.values()]) };
  return { processes: describeAll(listing, facts), problems: [...problems, ...containerProblems] };
}

/** Lists the processes as the login user, and again through sudo if that user cannot see enough. */
async function readListing(
  access: NodeAccess,
  names: readonly string[],
): Promise<{ readonly listing: Listing; readonly problems: readonly Sentence[] }> {
  const argv = ["/bin/sh", "-c", listScript, "sh", ...names] as const;
  const listing = parseListing((await access.run({ argv }, limits)).stdout);
  if (listing.isHidden) {
    const { output, problem } = await runElevated(access, argv, limits);
    return {
      listing: parseListing(output.stdout),
      problems: problem === null ? [] : [sentence("control/hidepid", problem.facts)],
    };
  }
  const closed = listing.processes.filter(({ workingDirectory }) => workingDirectory === "");
  if (closed.length === 0) return { listing, problems: [] };
  // Prompt for a sudo password only if the working directory and environment are needed and no service manager provides
  // them.
  const mayPrompt = closed.some(
    (process) =>
      process.isInContainer ||
      findUnit(process) === null ||
      process.argv.some((word) => /^[^/-][^=]*\.(conf|cfg|ya?ml|properties)$/.test(word)),
  );
  const elevated = await runIfAllowed(access, { argv, runAs: "root" }, limits, mayPrompt);
  return {
    listing: elevated !== null && hasSucceeded(elevated) ? parseListing(elevated.stdout) : listing,
    problems: [],
  };
}

async function showUnits(
  access: NodeAccess,
  { processes }: Listing,
  containers: readonly { readonly container: Container }[],
): Promise<HostFacts["units"]> {
  const found = [...processes.map(findUnit), ...containers.map(({ container }) => container.unit ?? null)];
  const units = new Map(found.filter((unit): unit is Unit => unit !== null).map((unit) => [nameUnit(unit), unit]));
  const shown = [...units].map(async ([name, unit]) => {
    const command = showUnit(unit, ["MainPID", "RemainAfterExit", "DropInPaths"]);
    return [name, pairsOf((await runIfAllowed(access, command, limits))?.stdout ?? "")] as const;
  });
  return new Map(await Promise.all(shown));
}

function describeAll(listing: Listing, facts: HostFacts): readonly HostProcess[] {
  return listing.processes.map((process) => describeProcess(process, listing, facts));
}

/** Parses the output of the listing script without querying systemd or a container runtime. */
export function parseProcesses(text: string): readonly HostProcess[] {
  return describeAll(parseListing(text), { containers: new Map(), units: new Map() });
}
