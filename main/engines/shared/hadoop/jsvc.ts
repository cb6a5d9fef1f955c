import type { HostProcess } from "../../api/discovery";
import { parseLiveness, type ProcessRunningState } from "../process/process-liveness";

/** The class with which jsvc starts a DataNode on privileged ports. */
export const secureDataNodeMainClass = "org.apache.hadoop.hdfs.server.datanode.SecureDataNodeStarter";

/** Returns the account that jsvc switches to, or an empty string if the process is not a DataNode under jsvc. */
export function findJsvcUser({ argv }: HostProcess): string {
  if (!argv.includes(secureDataNodeMainClass)) return "";
  const at = argv.indexOf("-user");
  return (at < 0 ? undefined : argv[at + 1]) ?? "root";
}

/**
 * jsvc runs as two processes with the same arguments: a controller, which stays root, and its child, the JVM. Keeps the
 * controller, so that the DataNode is found once.
 */
export function omitJsvcChildren(processes: readonly HostProcess[]): readonly HostProcess[] {
  const jsvcPids = new Set(processes.filter((one) => findJsvcUser(one) !== "").map(({ pid }) => pid));
  return processes.filter(({ pid, parentPid }) => !jsvcPids.has(pid) || !jsvcPids.has(parentPid));
}

/**
 * Parses the liveness of a daemon under jsvc. The state and age are those of the JVM. The PID is the controller's,
 * because the controller would replace a JVM that was killed alone.
 * ```
 * process 311 (jsvc) S 1 310 …
 * process 318 (jsvc) T 311 310 …
 * ```
 */
export function parseJsvcLiveness(text: string): ProcessRunningState {
  const rows = [...text.matchAll(/^process (\d+) \(.*\) \w (\d+) .*\n/gm)];
  const controller = rows.find(([, pid]) => rows.some(([, , parentPid]) => parentPid === pid));
  if (controller === undefined) return parseLiveness(text);
  const jvm = parseLiveness(text.replace(controller[0], ""));
  return jvm.kind === "running" ? { ...jvm, pid: Number(controller[1]) } : jvm;
}
