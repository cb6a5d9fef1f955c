// The programs and entry scripts whose behaviour is known from their source.
import { getFileName } from "../../paths";
import { findRedisRole } from "./command-effects";
import { getVariable, type ScriptState, type StartActions } from "./script-state";
import type { DeclaredProgram, KnownPrograms } from "../../../api/programs";

const systemTools: readonly Omit<DeclaredProgram, "sample">[] = [
  { name: /^(rm|mv|cp|ln|touch|tee|sed|mkdir|install|chown|chmod|modprobe|run-parts)$/ },
  { name: /^(:|echo|yes|printf|sleep|wait|umask|ulimit|trap|shopt|test|true)$/ },
  { name: /^(grep|ls|id|cat|find|systemctl|docker|podman)$/, answers: true },
];

export interface KnownProgram {
  /** True for a server or its vendor's launcher, which start it as its files say. */
  readonly startsServer: boolean;
  /** True if its exit code cannot be predicted. */
  readonly answers: boolean;
}

export function findKnownProgram(programs: KnownPrograms, path: string): KnownProgram | null {
  if (programs.launcherPaths.includes(path)) return { startsServer: true, answers: false };
  const file = getFileName(path);
  const stem = file.replace(/\.(sh|py)$/, "").replace(/-v?[\d.]+$/, "");
  const launcher = programs.launchers.find(({ name }) => name.test(stem));
  const found = launcher ?? [...systemTools, ...programs.tools].find(({ name }) => name.test(file));
  return found === undefined ? null : { startsServer: found === launcher, answers: found.answers === true };
}

/**
 * Recognizes the scripts of packages and of the official images, which prepare only an empty data directory. They are
 * traced all the same, because people copy and extend them.
 */
export function isVendorScript(programs: KnownPrograms, path: string, text: string): boolean {
  const packaged = ["/etc/init.d/", "/etc/rc.d/init.d/", ...programs.packagedScripts];
  if (packaged.some((start) => path.startsWith(start))) return true;
  return path.endsWith("entrypoint.sh") && programs.entryScriptWords.some((words) => text.includes(words));
}

/** Strips a program that only runs another one, such as `gosu postgres`. Returns null for any other command. */
export function unwrapCommand([program = "", ...args]: readonly string[]): readonly string[] | null {
  const name = getFileName(program);
  if (/^(su|runuser)$/.test(name) && args.includes("-c")) return ["sh", ...args.slice(args.indexOf("-c"))];
  const takesOperand = /^(gosu|su-exec|timeout|chroot|taskset)$/.test(name);
  if (
    !takesOperand &&
    !/^(env|nohup|setsid|tini|dumb-init|docker-init|setpriv|sudo|runuser|chpst|nice|numactl)$/.test(name)
  )
    return null;
  const at = args.findIndex(
    (word, index) => !word.startsWith("-") && !/^(-u|-n|--re[ug]id)$/.test(args[index - 1] ?? ""),
  );
  return at < 0 ? [] : args.slice(takesOperand ? at + 1 : at);
}

const bitnamiPattern =
  /^\/opt\/bitnami\/scripts\/(postgresql|(?:redis|valkey)(?:-sentinel|-cluster)?|mysql|mariadb(?:-galera)?|etcd|zookeeper|kafka|cassandra)\/(?:entrypoint|setup|run)\.sh$/;

/** Returns the application of a script in a Bitnami image. These load a dozen libraries, so they are not traced. */
export function findBitnamiApplication(path: string): string | null {
  return bitnamiPattern.exec(path)?.[1] ?? null;
}

/** `readFile` returns null for a file that does not exist. */
export function predictBitnamiStart(
  application: string,
  state: ScriptState,
  args: readonly string[],
  readFile: (path: string) => string | null,
): StartActions {
  const get = (name: string): string => getVariable(state, name);
  const findEnabled = (...names: readonly string[]) =>
    names.filter((name) => /^(1|yes|true)$/i.test(get(name))).map((where) => ({ where, isCertain: false }))[0];
  const variablePrefix = application.toUpperCase();
  const byMode = { where: `${variablePrefix}_REPLICATION_MODE`, isCertain: true, variablePrefix };
  switch (application) {
    case "postgresql": {
      // Each start deletes standby.signal, and only this mode creates it again. postgresql.auto.conf overrides the source.
      const isStandby = (get(byMode.where) || get("POSTGRES_REPLICATION_MODE")) === "slave";
      return { forcedRole: { ...byMode, role: isStandby ? "follower" : "leader" } };
    }
    case "redis":
    case "valkey": {
      // A mounted file is copied over the one that the server rewrites, and then the mode is ignored.
      const path = `/opt/bitnami/${application}/mounted-etc/${application}.conf`;
      const mounted = readFile(path);
      const flags = `${variablePrefix}_EXTRA_FLAGS`;
      const byFlag = findRedisRole([...args, get(flags)].join(" "), "");
      if (byFlag?.role === "follower") return { forcedRole: { ...byFlag, where: "--replicaof", isCertain: true } };
      if (mounted !== null) {
        const byFile = findRedisRole("", mounted);
        return byFile === null ? {} : { forcedRole: { ...byFile, where: path, isCertain: true } };
      }
      if (!/^(slave|replica)$/.test(get(byMode.where)) || get(`${variablePrefix}_SENTINEL_HOST`) !== "") return {};
      const source = get(`${variablePrefix}_MASTER_HOST`) || get(`${variablePrefix}_PRIMARY_HOST`);
      return { forcedRole: { ...byMode, role: "follower", source } };
    }
    case "mariadb-galera":
      return { newCluster: findEnabled("MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP", "MARIADB_GALERA_CLUSTER_BOOTSTRAP") };
    case "etcd":
      // Without a quorum, the script replaces the data by the latest snapshot.
      return { wipe: state.wipe ?? findEnabled("ETCD_DISASTER_RECOVERY") };
    default:
      return {};
  }
}
