import type { ServerFiles } from "../../../api/investigation";
import { splitCommaList } from "../../../shared/hadoop/configuration";
import { listConfigurationFiles, listLogDirectory } from "../../../shared/hadoop/investigations";
import type { YarnMemberConfig } from "../../settings";
import { findDaemon, type YarnDaemon, type YarnSnapshot } from "../../snapshot";

interface WorkDirectories {
  readonly local: readonly string[];
  readonly logs: readonly string[];
}

/** Reads a NodeManager's directories from its site files. Those with a variable that only its process knows are left out. */
export function listWorkDirectories(daemon: YarnDaemon | null): WorkDirectories {
  const site = daemon?.startFiles?.site;
  if (daemon?.kind !== "nodemanager" || site?.state !== "read") return { local: [], logs: [] };
  const { setting } = site.configuration;
  const { account, logFile } = daemon.memberConfig.settings;
  const logDirectory = /^(.+)\/[^/]+\.log$/.exec(logFile)?.[1];
  const list = (name: string, byDefault: string): readonly string[] =>
    splitCommaList(
      (setting(name) ?? byDefault)
        .replaceAll("${hadoop.tmp.dir}", setting("hadoop.tmp.dir") ?? "/tmp/hadoop-${user.name}")
        .replaceAll("${user.name}", account)
        .replaceAll("${yarn.log.dir}", logDirectory ?? "$"),
    )
      .map((path) => path.replace(/^file:(?:\/\/)?/, ""))
      .filter((path) => !path.includes("$"));
  return {
    local: list("yarn.nodemanager.local-dirs", "${hadoop.tmp.dir}/nm-local-dir"),
    logs: list("yarn.nodemanager.log-dirs", "${yarn.log.dir}/userlogs"),
  };
}

export function listYarnFiles(memberConfig: YarnMemberConfig, snapshot: YarnSnapshot): ServerFiles {
  const { local, logs } = listWorkDirectories(findDaemon(snapshot, memberConfig.member));
  const entries = [
    { pattern: /^filecache$/, content: "yarn/content.cache" },
    { pattern: /^(?:usercache|nmPrivate)/, content: "yarn/content.applications" },
  ] as const;
  return {
    directories: [
      ...local.map((path) => ({ path, content: "investigate/content.data", entries }) as const),
      ...logs.map((path) => ({ path, content: "yarn/content.container-logs" }) as const),
      ...listLogDirectory(memberConfig.settings),
    ],
    configuration: listConfigurationFiles(
      "yarn",
      memberConfig,
      "yarn-env.sh",
      "capacity-scheduler.xml",
      "fair-scheduler.xml",
    ),
  };
}
