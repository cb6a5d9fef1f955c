// Installs Flink on a site's blank hosts in the ways that administrators do, and starts the counting job.
import { quoteShellArgs } from "../../../main/remote/ssh/quote";
import {
  buildCheckpointSettings,
  buildFlinkConfigScript,
  buildScriptJvmOptions,
  buildSmallFlinkSettings,
  flinkVersions,
  formatFlinkSettings,
  getFlinkHome,
  type FlinkSettings,
} from "../../../tools/lab/clusters/flink-host";
import { createFlinkClient, type FlinkClient } from "../../../tools/lab/clusters/flink-job";
import { type Site } from "./site";

export const flinkSiteRecipe = "blank-flink";

export const tarball = { account: "rt", home: "/data/apps/rt/flink-1.14.6", jar: "/home/rt/jobs/billing-1.0.jar" };

/**
 * Flink 1.14 on Java 8 without high availability, unpacked and started by hand by an account without sudo. Host 1 runs
 * the JobManager, with REST on port 18581, and host 2 runs two TaskManagers. The job `billing` came from `flink run`.
 */
export async function installTarball(site: Site): Promise<FlinkClient> {
  const version = flinkVersions.oldest;
  const { account, home, jar } = tarball;
  const [first, second] = site.hosts;
  const { "env.java.home": javaHome, ...small } = buildSmallFlinkSettings(version);
  const settings = {
    ...small,
    ...buildCheckpointSettings(version, "file:///mnt/shared/rt"),
    "jobmanager.rpc.address": first.address,
    "rest.port": 18_581,
    "io.tmp.dirs": "/data/apps/rt",
  };
  const buildLoginScript = (command: string): string =>
    `systemd-run --quiet --scope runuser -l ${account} -c ${quoteShellArgs([`cd ${home} && ${command}`])} 2>&1`;
  await site.addLogin(account);
  for (const host of [first, second])
    await site.run(
      host,
      `mkdir -p /data/apps/rt; cp -r ${getFlinkHome(version)} ${home}; rm -r /opt/flink-* /usr/bin/java
install -D ${home}/count.jar ${jar}
# Appended to the shipped file, so that the later of two lines with one key counts.
cat >>${home}/conf/flink-conf.yaml <<'END'\n${formatFlinkSettings(settings)}\nEND
printf '%s\\n' ${second.name} ${second.name} >${home}/conf/workers
echo 'export JAVA_HOME=${javaHome} JAVA_TOOL_OPTIONS="${buildScriptJvmOptions(version)}"' >>~${account}/.profile
install -d -o ${account} /mnt/shared/rt; chown -R ${account}: /data/apps/rt ~${account}`,
    );
  await Promise.all([
    site.run(first, buildLoginScript("bin/jobmanager.sh start")),
    site.run(second, buildLoginScript("bin/taskmanager.sh start && bin/taskmanager.sh start")),
  ]);
  await site.waitFor(first, "curl -s -m 5 localhost:18581/overview", '"taskmanagers":2');
  await site.run(first, buildLoginScript(`bin/flink run -d -p 2 ${jar} --name billing`));
  const flink = createFlinkClient(site.lab.run, first.name, "localhost:18581", "billing");
  await flink.waitForCheckpoint();
  return flink;
}

/**
 * Starts a JobManager and a TaskManager on host 1 as the units `jobmanager` and `taskmanager`. `jobManagerCommand` is
 * relative to Flink's `bin` directory.
 */
export async function installOnOneHost(
  site: Site,
  version: string,
  settings: FlinkSettings,
  jobManagerCommand = "jobmanager.sh start-foreground",
): Promise<void> {
  const [host] = site.hosts;
  const buildUnit = (name: string, command: string): string => `cat >/etc/systemd/system/${name}.service <<END
[Service]
User=flink
Environment="JAVA_TOOL_OPTIONS=${buildScriptJvmOptions(version)}"
ExecStart=/opt/flink/bin/${command}
END`;
  const all = {
    ...buildSmallFlinkSettings(version),
    ...buildCheckpointSettings(version, "file:///mnt/shared/flink"),
    "jobmanager.rpc.address": host.name,
    "rest.address": host.name,
    "env.log.dir": "/var/log/flink",
    "io.tmp.dirs": "/var/lib/flink",
    ...settings,
  };
  await site.run(
    host,
    `useradd --system --create-home --shell /bin/bash flink 2>&1; ln -s ${getFlinkHome(version)} /opt/flink
install -d -o flink /var/log/flink /var/lib/flink /mnt/shared/flink
${buildFlinkConfigScript(version, all)}
${buildUnit("jobmanager", jobManagerCommand)}
${buildUnit("taskmanager", "taskmanager.sh start-foreground")}
systemctl start jobmanager taskmanager`,
  );
}
