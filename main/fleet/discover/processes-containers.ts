import type { Message } from "../../../contract/i18n/message";
import { describeMissingSudoRules, runIfSudoAllows } from "../../engines/shared/control/host-access";
import { buildContainerRuntimeCommand } from "../../engines/shared/control/container";
import {
  buildInspectCommand,
  parseContainerInspection,
  type ContainerInspection,
} from "../../engines/shared/control/inspect-container";
import { listAncestors } from "../../engines/shared/control/process-table";
import { findCgroupUnit, isGenericLauncherUnit } from "../../engines/shared/control/systemd";
import type { Container, ExternalOrchestrator, SystemdUnit } from "../../engines/shared/control/service-control";
import type { CommandLimits, HostSshClient } from "../../remote/ssh/access";
import type { SystemdAndContainerDetails } from "./processes-control";
import type { ListedProcess, ProcessListing } from "./processes-listing";

const limits: CommandLimits = { deadlineMs: 30_000, maxBytes: 1 << 20 };

type Runtime = Pick<Container, "runtime" | "runAs" | "ownerUid">;

interface InspectedContainer {
  readonly runtime: Runtime;
  readonly inspection: ContainerInspection;
  readonly canUpdatePolicy: boolean;
  readonly unit: SystemdUnit | null;
}

/** Inspects the Docker or Podman container of each listed process that runs in one. Throws SshError. */
export async function inspectContainers(
  access: HostSshClient,
  listing: ProcessListing,
): Promise<{ readonly containers: SystemdAndContainerDetails["containers"]; readonly problems: readonly Message[] }> {
  const contained = listing.processes.filter(({ isInContainer }) => isInContainer);
  const byId = new Map(contained.map((process) => [process.containerId, process]));
  const results = new Map(
    await Promise.all(
      [...byId].map(async ([id, process]) => [id, await inspectProcessContainer(access, process, listing)] as const),
    ),
  );
  const entries = contained.map((process) => {
    const result = results.get(process.containerId) ?? null;
    const inspected = result !== null && "inspection" in result ? result : null;
    const manager = findManager(process, inspected?.inspection);
    return [process.pid, { container: describeContainer(process, listing, inspected), manager }] as const;
  });
  const problems = [...results.values()].flatMap((result) => (result !== null && "code" in result ? [result] : []));
  return { containers: new Map(entries), problems };
}

function findManager({ cgroups, all }: ListedProcess, inspection?: ContainerInspection): ExternalOrchestrator | null {
  const isPod = [...cgroups, ...all("mount")].some((line) => /kubepods|\/pods\/[\w-]+\/(etc-hosts|volumes)/.test(line));
  if (isPod || inspection?.isPod === true) return "Kubernetes";
  if (inspection?.isSwarmTask === true) return "Docker Swarm";
  // Pacemaker names the containers of a bundle BUNDLE-docker-N or BUNDLE-podman-N.
  return /-bundle-(docker|podman)-\d+$/.test(inspection?.name ?? "") ? "Pacemaker" : null;
}

/**
 * Inspects the container that a process runs in. Returns a message about missing privileges if sudo is denied, or null
 * if Docker or Podman does not know the container.
 */
async function inspectProcessContainer(
  access: HostSshClient,
  process: ListedProcess,
  listing: ProcessListing,
): Promise<InspectedContainer | Message | null> {
  if (process.containerId === "") return null;
  const ancestors = listAncestors(listing.table, process.pid);
  const conmon = ancestors.find(({ name }) => name === "conmon");
  const groups = [...process.cgroups, conmon?.cgroup ?? ""].join("\n");
  if (groups.includes("kubepods") && !groups.includes("docker")) return null;
  const name = conmon !== undefined || groups.includes("libpod") ? "podman" : "docker";
  const owner = await findOwner(access, ancestors.find(({ name }) => /^(conmon|containerd-shim)/.test(name))?.pid);
  // For Docker, try the login user before root, because members of the `docker` group need no sudo.
  const candidates: readonly Runtime[] =
    owner === null
      ? [...(name === "docker" && !isRootLogin(access) ? [""] : []), "root"].map((runAs) => ({ runtime: name, runAs }))
      : [{ runtime: name, runAs: owner.account, ownerUid: owner.uid }];
  for (const runtime of candidates) {
    const command = buildInspectCommand(runtime, process.containerId);
    const output = await runIfSudoAllows(access, command, limits);
    if (output === null) return describeMissingSudoRules(access, [command]);
    const inspection = parseContainerInspection(output.stdout);
    if (inspection === null) continue;
    const help =
      name === "podman"
        ? await access.run({ argv: buildContainerRuntimeCommand(runtime, "update", "--help").argv }, limits)
        : null;
    return {
      runtime,
      inspection,
      canUpdatePolicy: help === null || help.stdout.includes("--restart"),
      unit: await findUnit(access, inspection, listing, conmon?.cgroup ?? "", owner?.account ?? ""),
    };
  }
  return null;
}

function isRootLogin(access: HostSshClient): boolean {
  const state = access.state();
  return state.state === "ready" && state.isRoot;
}

/**
 * Returns the account that owns a rootless container, which is the owner of the runtime's process that monitors the
 * container (such as Podman's conmon).
 */
async function findOwner(
  access: HostSshClient,
  monitorPid?: number,
): Promise<{ readonly account: string; readonly uid: number } | null> {
  if (monitorPid === undefined) return null;
  const { stdout } = await access.run({ argv: ["stat", "-c", "%u %U", `/proc/${monitorPid}`] }, limits);
  const [uid = "0", account = ""] = stdout.trim().split(" ");
  return Number(uid) > 0 ? { account, uid: Number(uid) } : null;
}

/**
 * Shell script that prints the PIDs of the Docker or Podman clients that `run` or `start` a container. `$1` is the
 * container name and the other arguments are the PIDs to check. Command lines are not printed, because they may contain
 * secrets.
 */
const clientScript = `name=$1; shift
for pid; do words=$(tr '\\0' '\\n' <"/proc/$pid/cmdline") || continue
 printf '%s\\n' "$words" | grep -qxE 'run|start' && printf '%s\\n' "$words" | grep -qxF -e "$name" -e "--name=$name" && echo "$pid"
done 2>/dev/null; exit 0`;

/** Finds the systemd unit that runs only this container. A unit that runs a whole Compose project does not count. */
async function findUnit(
  access: HostSshClient,
  { name, systemdUnit, composeProject }: ContainerInspection,
  { table }: ProcessListing,
  conmonCgroup: string,
  account: string,
): Promise<SystemdUnit | null> {
  if (composeProject !== "") return null;
  const clients = table.filter((row) => /^(docker|podman)$/.test(row.name) && row.cgroup.includes(".service"));
  const argv = ["/bin/sh", "-c", clientScript, "sh", name, ...clients.map(({ pid }) => String(pid))] as const;
  const pids = clients.length === 0 ? [] : (await access.run({ argv }, limits)).stdout.split("\n").map(Number);
  const cgroups = [...clients.filter(({ pid }) => pids.includes(pid)).map(({ cgroup }) => cgroup), conmonCgroup];
  const units = cgroups.flatMap((cgroup) => findCgroupUnit(cgroup, account) ?? []);
  const isOnlyContainer = ({ unit }: SystemdUnit): boolean =>
    ["docker", "conmon"].every(
      (program) => table.filter((row) => row.name === program && `${row.cgroup}/`.includes(`/${unit}/`)).length <= 1,
    );
  const own = units.find((unit) => !isGenericLauncherUnit(unit.unit) && isOnlyContainer(unit));
  return own ?? (systemdUnit !== "" && account === "" && units.length === 0 ? { unit: systemdUnit } : null);
}

function listMountMarks({ all }: ListedProcess): readonly string[] {
  // Matches mounts that change when a container is recreated, such as /etc/hosts, whose source path contains the
  // container or pod ID.
  const isPerContainer = /[0-9a-f]{64}|\/pods\/[\w-]+\/| \/etc\/(hosts|hostname|resolv\.conf)$| \/run\//;
  return all("mount").flatMap((line) => (line.startsWith("rw ") && !isPerContainer.test(line) ? [line.slice(3)] : []));
}

/**
 * Returns the server's user and group IDs as seen inside its container. A user namespace can make them differ from the
 * IDs on the host.
 */
function findInnerUser(process: ListedProcess): string {
  const map = (word: "Uid" | "Gid"): number => {
    const outer = Number(process.one(`${word}:`));
    const ranges = process.all(`${word}-map`).map((line) => line.trim().split(/\s+/).map(Number));
    const [inner = 0, first = 0] =
      ranges.find(([, from = 0, count = 0]) => outer >= from && outer < from + count) ?? [];
    return outer - first + inner;
  };
  return `${map("Uid")}:${map("Gid")}`;
}

function describeContainer(
  process: ListedProcess,
  listing: ProcessListing,
  inspected: InspectedContainer | null,
): Container {
  const marks = listMountMarks(process);
  const hasLookalike = listing.processes.some(
    (other) =>
      other.name === process.name &&
      other.containerId !== process.containerId &&
      marks.every((mark) => listMountMarks(other).includes(mark)),
  );
  const identity = { user: findInnerUser(process), mountMarks: hasLookalike ? [] : marks };
  if (inspected === null)
    return {
      runtime: "other",
      id: process.containerId,
      name: process.containerId.slice(0, 12),
      image: "",
      runAs: "root",
      ...identity,
      restartPolicy: "no",
      canUpdatePolicy: false,
      isRemovedOnStop: false,
      composeProject: "",
      // The container runtime could not be queried, so take the mounts from the process listing. It includes only
      // mounts whose source path could be located on the host.
      mounts: process.all("volume").map((line) => {
        const [mode, source = "", destination = ""] = line.split(" ");
        return { source, destination, isWritable: mode === "rw" };
      }),
      networkMode: "",
      address:
        process.all("address").find((one) => !one.startsWith("127.") && !listing.hostAddresses.includes(one)) ?? "",
      ports: [],
    };
  const { runtime, canUpdatePolicy, unit } = inspected;
  const { id, name, image, restartPolicy, isRemovedOnStop, composeProject, mounts, networkMode, address, ports } =
    inspected.inspection;
  const described = {
    id,
    name,
    image,
    restartPolicy,
    isRemovedOnStop,
    composeProject,
    mounts,
    networkMode,
    address,
    ports,
  };
  return { ...runtime, ...described, ...identity, canUpdatePolicy, ...(unit !== null && { unit }) };
}
