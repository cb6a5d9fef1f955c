import type { HostSshClient } from "../../../remote/ssh/access";
import type { HostProcess } from "../../api/discovery";
import { resolveProcessPathOnHost, runElevated } from "../../shared/control/host-access";
import { createScriptBasedServiceControl } from "../../shared/control/launch";
import type { ServiceControl } from "../../shared/control/service-control";

/**
 * A shell script that prints the path of zkServer.sh if that script started the server. The evidence is a PID file with
 * the server's PID, because only `zkServer.sh start` writes that file.
 */
const findZkServerScript = `pid=; read -r pid <"$2"; [ "$pid" = "$1" ] || exit 0; shift 2
for home; do [ -x "$home/bin/zkServer.sh" ] && cd "$home/bin" && echo "$PWD/zkServer.sh" && break; done; exit 0`;

function getParentDirectory(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf("/")));
}

function readClassPath({ argv }: HostProcess): readonly string[] {
  return argv[argv.findIndex((arg) => arg === "-cp" || arg === "-classpath") + 1]?.split(":") ?? [];
}

/**
 * Lists the directories in which ZooKeeper may be installed. The first guesses come from command-line paths of the form
 * `HOME/bin/../lib`, which zkServer.sh produces.
 */
function listInstallDirectories(process: HostProcess, configFile: string): readonly string[] {
  const paths = [...readClassPath(process), ...process.argv.map((arg) => arg.replace(/^-D[\w.]+=/, ""))];
  const named = paths.flatMap((path) => /^(\/[^:]*?)\/bin\/\.\.\//.exec(path)?.[1] ?? []);
  const isDebian = paths.includes("/usr/share/java/zookeeper.jar");
  return [
    ...new Set([...named, `${getParentDirectory(configFile)}/..`, ...(isDebian ? ["/usr/share/zookeeper"] : [])]),
  ];
}

/**
 * Determines how to stop and start a ZooKeeper server. Uses `zkServer.sh` if that script started it, and otherwise the
 * method detected for the process.
 */
export async function detectZookeeperServiceControl(
  access: HostSshClient,
  process: HostProcess,
  files: { readonly configArgument: string; readonly configFile: string; readonly dataDirectory: string },
): Promise<ServiceControl> {
  const { configArgument, configFile, dataDirectory } = files;
  if (process.service.kind !== "plain" || configFile === "") return process.service;
  const pidFile = resolveProcessPathOnHost(
    process,
    process.environment?.["ZOOPIDFILE"] ?? `${dataDirectory}/zookeeper_server.pid`,
  );
  const argv = [
    "/bin/sh",
    "-c",
    findZkServerScript,
    "sh",
    String(process.pid),
    pidFile,
    ...listInstallDirectories(process, configFile),
  ] as const;
  const { output } = await runElevated(access, argv, { deadlineMs: 15_000, maxBytes: 1 << 16 }, process.account);
  const script = output.stdout.trim();
  if (script === "") return process.service;
  const configDirectory = getParentDirectory(configArgument);
  return createScriptBasedServiceControl(process, {
    start: [script, "start", configArgument],
    stop: [script, "stop", configArgument],
    files: [configFile],
    match: [configArgument],
    // Sets ZOOCFGDIR so that zkServer.sh finds java.env and the log settings on restart. The original `--config DIR`
    // option is not visible in the process environment, so the directory is inferred from its presence on the class
    // path.
    environment: (found) =>
      readClassPath(process).includes(configDirectory) ? { ...found, ZOOCFGDIR: configDirectory } : found,
  });
}
