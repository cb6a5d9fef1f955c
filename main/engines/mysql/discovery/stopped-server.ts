import { createMessage } from "../../../../contract/i18n/message";
import { parseKeyValueLines } from "../../../remote/probe/parse/key-values";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { DiscoveryContext, HostDiscoveryResult } from "../../api/discovery";
import { runElevated } from "../../shared/control/host-access";
import { getFileName } from "../../shared/paths";
import { serializeServiceControl } from "../../shared/control/service-control";
import { selectLaunchOptions } from "../reading/option-files";
import type { MysqlSettings } from "../settings";
import { describeMember, type SourceAddress } from "./describe-member";
import { applyOptions, buildDefaultSettings, getBaseDirectory, listOptionFiles, readOptions } from "./inspect-process";
import { guessLogin } from "./log-in";

const limits = { deadlineMs: 15_000, maxBytes: 1 << 16 };

/** Without a view of all processes, a server that is not listed may still be running. */
const isInstalledScript = `[ -r /proc/1/stat ] && for program in /usr/sbin/mariadbd /usr/libexec/mariadbd /usr/sbin/mysqld /usr/libexec/mysqld /usr/local/mysql/bin/mysqld; do
 [ ! -x $program ] || { echo $program; break; }; done; :`;

const unitProperties = "Id,LoadState,UnitFileState,ActiveState,ExecStart,User";

/**
 * Finds a stopped server through its systemd unit. A unit that is neither enabled nor failed is taken for a package that
 * nobody uses. A stopped server without a unit leaves no trace in a known place.
 */
export async function findStoppedServer(
  access: HostSshClient,
  context: DiscoveryContext,
): Promise<HostDiscoveryResult> {
  const nothing = { members: [], peers: [], problems: [] };
  const installed = (await access.read(isInstalledScript, limits)).stdout.trim();
  if (installed === "") return nothing;
  const units = ["mariadb", "mysqld", "mysql"].map((name) => `${name}.service`);
  const { stdout } = await access.run(
    { argv: ["systemctl", "show", `--property=${unitProperties}`, ...units] },
    limits,
  );
  const unit = stdout
    .split("\n\n")
    .map((block) => parseKeyValueLines(block))
    .find(isMeantToRun);
  if (unit === undefined) return nothing;
  // For example: `{ path=/usr/sbin/mariadbd ; argv[]=/usr/sbin/mariadbd $MYSQLD_OPTS ; ignore_errors=no ; … }`.
  const argv = /argv\[\]=(.*?) ;/.exec(unit.get("ExecStart") ?? "")?.[1]?.split(" ") ?? [];
  const program = argv.find((arg) => /\/(?:mysqld|mariadbd)$/.test(arg)) ?? installed;
  const control = { kind: "systemd", unit: unit.get("Id") ?? "" } as const;
  const baseDirectory = getBaseDirectory(program);
  const found = {
    ...buildDefaultSettings(context),
    account: unit.get("User") || "mysql",
    control: serializeServiceControl(control),
    processName: getFileName(program),
    baseDirectory,
    dataDirectory: "/var/lib/mysql",
    optionFiles: listOptionFiles(argv, baseDirectory, "/").join(":"),
    launchOptions: selectLaunchOptions(argv).join(" "),
  };
  const { options, fileAccount } = await readOptions(access, context, found, "");
  const logFile = options["log_error"]?.value ?? "";
  const configured = {
    ...applyOptions(found, options, control),
    fileAccount,
    logFile: logFile.startsWith("/") ? logFile : "",
  };
  // These are the built-in paths of Debian's and Ubuntu's packages. Red Hat's name theirs in an option file.
  const sockets = [options["socket"]?.value ?? "/run/mysqld/mysqld.sock"];
  const installation = { settings: configured, options, sockets, hasNeighbours: false };
  const stopped = createMessage("mysql/found-stopped", { node: access.node, unit: control.unit });
  const { settings, problems } = guessLogin(access, context, installation, stopped);
  const sources = await readStoredSource(access, settings);
  return { ...(await describeMember(access, context, { ...installation, settings }, null, sources)), problems };
}

function isMeantToRun(unit: ReadonlyMap<string, string>): boolean {
  return (
    unit.get("LoadState") === "loaded" &&
    (unit.get("UnitFileState") === "enabled" || unit.get("ActiveState") === "failed")
  );
}

/**
 * Reads the host and port from master.info, where MariaDB and MySQL 5.7 keep them. The line between the two holds the
 * password, which stays on the host.
 */
async function readStoredSource(
  access: HostSshClient,
  { dataDirectory, account }: MysqlSettings,
): Promise<readonly SourceAddress[]> {
  const { output } = await runElevated(access, ["sed", "-n", "4p;7p", `${dataDirectory}/master.info`], limits, account);
  const [host = "", port = ""] = output.stdout.split("\n");
  return host !== "" && /^\d+$/.test(port) ? [{ host, port: Number(port) }] : [];
}
