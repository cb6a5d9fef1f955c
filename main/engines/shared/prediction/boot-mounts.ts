// Decides whether a boot brings back the file systems that a directory is on.
import { parseKeyValueLines } from "../../../remote/probe/parse/key-values";
import { bindArguments, loadScript } from "../../../remote/ssh/script";

const script = loadScript(new URL("./boot-mounts.sh", import.meta.url));

/** Run it with `readOnHost`. */
export function buildBootMountsScript(directories: readonly string[]): string {
  return bindArguments(script, directories);
}

export interface BootMounts {
  /** Where each directory, and each link in it, leads. */
  readonly paths: readonly { readonly directory: string; readonly real: string }[];
  readonly mounts: readonly { readonly point: string; readonly type: string }[];
  readonly fstab: readonly { readonly point: string; readonly state: string; readonly boundFrom: string }[];
  /** The mount points that rc.local or cron mentions. */
  readonly scripted: readonly string[];
  readonly isContainer: boolean;
  readonly units: readonly ReadonlyMap<string, string>[];
}

export interface MountProblem {
  /** With `scripted`, it is not known whether a boot mounts it. */
  readonly kind: "unlisted" | "noauto" | "disabled" | "no-device" | "covered" | "memory" | "temporary" | "scripted";
  readonly point: string;
}

/**
 * Parses lines with tabs between their fields, followed by systemd's units:
 * ```
 * path   /var/lib/mysql  /data/mysql
 * mount  /data           ext4
 * fstab  /data           noauto
 *
 * Where=/data
 * RequiredBy=local-fs.target
 * ```
 */
export function parseBootMounts(text: string): BootMounts {
  const [head = "", ...units] = text.split("\n\n");
  const rows = head.split("\n").map((line) => line.replaceAll("\\040", " ").split("\t"));
  const select = (word: string) => rows.filter(([first]) => first === word).map((row) => row.slice(1));
  return {
    paths: select("path").map(([directory = "", real = ""]) => ({ directory, real })),
    mounts: select("mount").map(([point = "", type = ""]) => ({ point, type })),
    fstab: select("fstab").map(([point = "", state = "", boundFrom = ""]) => ({ point, state, boundFrom })),
    scripted: select("scripted").flat(),
    isContainer: select("container").length > 0,
    units: units.map((unit) => parseKeyValueLines(unit)),
  };
}

/** Finds the first reason why a directory would be missing after a boot. Only data must also keep its content. */
export function findMountProblem(host: BootMounts, directory: string, holdsData: boolean): MountProblem | undefined {
  const paths = listBackingPaths(host, directory);
  if (paths.length === 0) return undefined;
  const points = [...host.mounts, ...host.fstab]
    .map(({ point }) => point)
    .filter((point) => point !== "/" && [directory, ...paths].some((path) => isWithin(path, point)));
  const problems = [
    ...(holdsData ? paths.flatMap((path) => findVolatility(host, path) ?? []) : []),
    ...points.flatMap((point) => {
      const kind = judgeMount(host, point);
      return kind === null ? [] : { kind, point };
    }),
  ];
  return problems.find(({ kind }) => kind !== "scripted") ?? problems[0];
}

/** Lists the mount points, other than the root, that hold a directory or what its links lead to. */
export function listDataMounts(host: BootMounts, directory: string): readonly string[] {
  const mounts = host.mounts.filter(({ point, type }) => point !== "/" && type !== "autofs");
  const holders = listBackingPaths(host, directory).flatMap(
    (path) => mounts.findLast(({ point }) => isWithin(path, point))?.point ?? [],
  );
  return [...new Set(holders)];
}

function isWithin(path: string, point: string): boolean {
  return `${path}/`.startsWith(`${point}/`);
}

/** Lists the directory, its links' targets, the mounts directly in it, and the sources of their bind mounts. */
function listBackingPaths({ paths, mounts, fstab }: BootMounts, directory: string): readonly string[] {
  const real = paths.filter((one) => one.directory === directory).map((one) => one.real);
  const inner = mounts.map(({ point }) => point).filter((point) => real.includes(point.replace(/\/[^/]*$/, "")));
  const all = new Set([...real, ...inner]);
  for (const path of all)
    for (const { point, boundFrom } of fstab) if (boundFrom !== "" && isWithin(path, point)) all.add(boundFrom);
  return [...all];
}

const memoryTypes: readonly string[] = ["tmpfs", "ramfs", "devtmpfs"];

function findVolatility({ mounts }: BootMounts, path: string): MountProblem | null {
  // A later mount hides an earlier one at or below its point.
  const holder = mounts.findLast(({ point }) => isWithin(path, point));
  if (holder !== undefined && memoryTypes.includes(holder.type)) return { kind: "memory", point: holder.point };
  return isWithin(path, "/tmp") ? { kind: "temporary", point: "/tmp" } : null;
}

/** Returns null if a boot leaves this mount point as it is now. */
function judgeMount(host: BootMounts, point: string): MountProblem["kind"] | null {
  const type = host.mounts.findLast((one) => one.point === point)?.type;
  const state = host.fstab.find((one) => one.point === point)?.state;
  if (type === undefined) return state === "auto" ? "covered" : null;
  if (state === "auto" || memoryTypes.includes(type)) return null;
  if (state === "no-device") return "no-device";
  // ZFS and the automounter keep their own lists.
  if (type === "zfs" || host.mounts.some((one) => one.type === "autofs" && isWithin(point, one.point))) return null;

  const unit = host.units.find((one) => one.get("Where") === point) ?? new Map<string, string>();
  const pulledBy = `${unit.get("WantedBy") ?? ""} ${unit.get("RequiredBy") ?? ""}`.trim();
  // RequiresMountsFor in a service overrides noauto.
  if (state === "noauto" && pulledBy.includes(".service")) return null;
  if (hasOwnFile(unit) && pulledBy !== "") return null;
  if (state === undefined && isFromRuntime(host, unit)) return null;
  if (host.scripted.includes(point) || (host.isContainer && unit.size === 0)) return "scripted";
  if (state === "noauto") return "noauto";
  return hasOwnFile(unit) ? "disabled" : "unlisted";
}

/** A unit that was generated from /etc/fstab outlives its line until the next daemon-reload. */
function hasOwnFile(unit: ReadonlyMap<string, string>): boolean {
  const file = unit.get("FragmentPath") ?? "";
  return file !== "" && !/^\/run\/systemd\/(transient|system)\//.test(file) && unit.get("SourcePath") !== "/etc/fstab";
}

/** A host that is itself a container, as under LXC, is given its mounts before it boots. */
function isFromRuntime({ isContainer, units }: BootMounts, unit: ReadonlyMap<string, string>): boolean {
  const since = "ActiveEnterTimestampMonotonic";
  const bootedUs = Number(units.find((one) => one.get("Id") === "basic.target")?.get(since));
  return isContainer && (unit.get("FragmentPath") ?? "") === "" && Number(unit.get(since)) < bootedUs;
}
