import { describe, expect, it } from "vitest";
import { parseServiceControl } from "../../../main/engines/shared/control/service-control";
import { summarizeRun, summarizeFindings, type LabConsole } from "../../../tools/lab/console";
import { findLeader, getRefusalText, waitUntilHealthy, waitUntilStopped } from "./etcd-zookeeper";
import { dockerRun, openSite, siteSkipReason, type Site } from "./site";

const restart = "zookeeper/restart-server";
const classPath = ["zookeeper", "servlet-api", "slf4j-simple"].map((name) => `/usr/share/java/${name}.jar`).join(":");
const jvmFlags = "-Xmx96m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";
const basics = "tickTime=2000 initLimit=20 syncLimit=10 clientPort=2181";
const servers = "server.1=$ADDRESS1:2888:3888 server.2=$ADDRESS2:2888:3888 server.3=$ADDRESS3:2888:3888";

/** The layout of the release tarball, with Debian's jars. */
const unpack = `mkdir -p /opt/zookeeper/{bin,conf,logs} /data/zookeeper; cd /opt/zookeeper; cp /usr/share/zookeeper/bin/zkServer.sh bin/
  printf '%s\\n' 'ZOOCFGDIR=$ZOOBINDIR/../conf ZOOCFG=$ZOOBINDIR/../conf/zoo.cfg ZOO_LOG_DIR=$ZOOBINDIR/../logs' \
    'JAVA=java CLASSPATH=${classPath} JVMFLAGS="${jvmFlags}"' >bin/zkEnv.sh
  chown -R zookeeper /opt/zookeeper /data/zookeeper`;

async function addEnsemble(site: Site, account: string): Promise<LabConsole> {
  for (const host of site.hosts) await site.waitFor(host, "echo srvr | nc -N 127.0.0.1 2181", "Mode");
  const app = site.openConsole({ account });
  await app.findAndKeep(site.hosts[0].name, "zookeeper");
  expect(app.cluster().members).toHaveLength(3);
  await waitUntilHealthy(app);
  return app;
}

describe.skipIf(siteSkipReason !== null)("ZooKeeper installations", { timeout: 400_000 }, () => {
  it("15: started by zkServer.sh with the default whitelist, added by an account with sudo", async () => {
    const site = await openSite();
    await site.runOnAll(`${unpack}; echo $N >/data/zookeeper/myid; printf '%s\\n' ${basics} dataDir=/data/zookeeper ${servers} >conf/zoo.cfg
      runuser -u zookeeper -- bin/zkServer.sh start >/dev/null 2>&1`);
    const app = await addEnsemble(site, "admin");
    expect(parseServiceControl(String(app.cluster().members[0].settings.control))).toMatchObject({
      kind: "script",
      start: ["/opt/zookeeper/bin/zkServer.sh", "start", "/opt/zookeeper/bin/../conf/zoo.cfg"],
    });
    const leader = await findLeader(app);
    await site.lab.run(leader, "kill -9 $(pidof java)");
    expect(summarizeFindings(await waitUntilStopped(app, "zookeeper/ServerStopped"))).toContain(
      "degraded zookeeper/ServerStopped",
    );
    await findLeader(app);
    expect(summarizeRun(await app.recover(restart, leader))).toBe("done");
    const state = await site.lab.run(
      leader,
      "p=$(cat /data/zookeeper/zookeeper_server.pid); stat -c %U /proc/$p; readlink /proc/$p/fd/1",
    );
    expect(state).toMatch(/^zookeeper\n\/opt\/zookeeper\/logs\/zookeeper-.*\.out/);

    await waitUntilHealthy(app);
    await site.lab.run(leader, "chmod -x /opt/zookeeper/bin/zkServer.sh");
    expect(await getRefusalText(app, restart, leader)).toMatch(/zkServer.sh is missing or not executable/);
    await site.lab.run(leader, "chmod +x /opt/zookeeper/bin/zkServer.sh");
    expect(summarizeRun(await app.recover(restart, leader))).toBe("done");
  });

  it("in Docker on a bridge network, with its configuration inside the container", async () => {
    const site = await openSite();
    await site.startDocker();
    await site.runOnAll(`install -d -o 998 /srv/zk; echo $N >/srv/zk/myid
      list=$(echo ${servers} | sed "s/$ADDRESS:/0.0.0.0:/"); java=$(readlink -f /usr/bin/java)
      ${dockerRun} --name zk -u 998 -p 2181:2181 -p 2888:2888 -p 3888:3888 -v /srv/zk:/data -v /etc/java-17-openjdk:/etc/java-17-openjdk:ro base \
        sh -c "printf '%s\\n' ${basics} dataDir=/data '4lw.commands.whitelist=*' $list >/tmp/zoo.cfg
          exec $java ${jvmFlags} -cp ${classPath} org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/zoo.cfg"`);
    const app = await addEnsemble(site, "root");
    expect(await app.explained()).toContain("zookeeper/log.election");
    const leader = await findLeader(app);
    await site.lab.run(leader, "docker kill zk");
    await waitUntilStopped(app, "zookeeper/ServerStopped");
    await findLeader(app);
    expect(summarizeRun(await app.recover(restart, leader))).toBe("done");
    await waitUntilHealthy(app);
    expect(summarizeRun(await app.recover("zookeeper/resync-server", leader))).toBe("done");
    expect(await site.lab.run(leader, "ls /srv/zk")).toMatch(/version-2\.kept-/);
  });
});
