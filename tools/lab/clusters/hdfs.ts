import { setTimeout as pause } from "node:timers/promises";
import { untilSays, type ClusterRecipe, type PlacedHost } from "./cluster-recipe";
import { everywhere, home, layOut, unit, version, type Settings } from "./hadoop-host";
import { zookeeper } from "./zookeeper";

/**
 * HDFS 3.4: the active NameNode on h1, its standby on h2, each with its failover controller; a JournalNode, a DataNode with two volumes and a ZooKeeper server on each
 * of h1 to h3, h1 in a rack of its own. Units are called as Bigtop's packages call them.
 */
export const hdfs: ClusterRecipe = {
  name: "hdfs",
  layers: [{ name: "hadoop", version }],
  hosts: [1, 2, 3].map((number) => ({
    name: `h${number}`,
    lastNumber: 70 + number,
    memoryMb: 1280,
    disks: ["/var/lib/hadoop", "/data/1", "/data/2", "/var/lib/zookeeper"],
  })),
  prepare: prepareHdfs,
  bringUp: async (runOn, all) => {
    const masters = all.slice(0, 2);
    const [first = "", second = ""] = masters.map(({ name }) => name);
    const start = async (hosts: readonly PlacedHost[], daemon: string): Promise<void> =>
      void (await Promise.all(
        hosts.map(({ name }) => runOn(name, `systemctl enable --now hadoop-hdfs-${daemon} 2>&1`)),
      ));
    // A NameNode ends where it finds no JournalNodes, and a failover controller where ZooKeeper has no place for its cluster.
    await zookeeper.bringUp(runOn, all);
    await Promise.all([start(masters, "namenode"), start(all, "datanode")]);
    await runOn(first, "runuser -u hdfs -- hdfs zkfc -formatZK -nonInteractive 2>&1");
    // The first that runs makes its NameNode the active one.
    await start(masters.slice(0, 1), "zkfc");
    await untilWhole(masters, all.length);
    await start(masters.slice(1), "zkfc");
    await untilSays(runOn, second, `nc -z ${second} 8019 && echo listens`, "listens");
  },
};

const healthyWithinMs = 300_000;

/** Healthy: one NameNode is active, the other its standby, and both hear from every DataNode. */
async function untilWhole(masters: readonly PlacedHost[], dataNodes: number): Promise<void> {
  const wanted = `active with ${dataNodes} DataNodes, standby with ${dataNodes} DataNodes`;
  let told = "";
  for (const end = Date.now() + healthyWithinMs; Date.now() < end; await pause(100)) {
    told = (await Promise.all(masters.map(tellsOf))).sort().join(", ");
    if (told === wanted) return;
  }
  throw new Error(`HDFS is not whole after ${healthyWithinMs / 1000} s: ${told}`);
}

async function tellsOf({ address }: PlacedHost): Promise<string> {
  try {
    const query = "qry=Hadoop:service=NameNode,name=FSNamesystem";
    const answer = await fetch(`http://${address}:9870/jmx?${query}`, { signal: AbortSignal.timeout(3000) });
    const { beans } = (await answer.json()) as { readonly beans: readonly Readonly<Record<string, unknown>>[] };
    return `${String(beans[0]?.["tag.HAState"])} with ${String(beans[0]?.["NumLiveDataNodes"])} DataNodes`;
  } catch (error) {
    return String(error);
  }
}

export function prepareHdfs(host: PlacedHost, all: readonly PlacedHost[], more: Settings = {}): string {
  const isMaster = all.indexOf(host) < 2;
  return `${zookeeper.prepare(host, all)}
${layOut("hdfs", { "core-site": coreSettings(all), "hdfs-site": { ...hdfsSettings(all), ...more } })}
mkdir -p /data/1/hdfs /data/2/hdfs
touch /etc/hadoop/conf/dfs.exclude
printf '%s %s\\n' ${all.map(({ address }, at) => `${address} /rack-${at === 0 ? 1 : 2}`).join(" ")} > /etc/hadoop/conf/racks
# All of a cluster start from copies of the empty namespace that was formatted when Hadoop was laid down.
cp -r ${home}/journal /var/lib/hadoop/
${isMaster ? `cp -r ${home}/name /var/lib/hadoop/` : ""}
${letInToFence}
${["journalnode", "datanode", ...(isMaster ? ["namenode", "zkfc"] : [])].map((daemon) => unit("hdfs", daemon)).join("\n")}
chown -R hdfs: /var/lib/hadoop /data/1/hdfs /data/2/hdfs /var/log/hadoop /home/hdfs
ln -sf /etc/systemd/system/hadoop-hdfs-journalnode.service /etc/systemd/system/multi-user.target.wants/
`;
}

/** A failover controller logs in to the other host to end its NameNode, with an SSH client of its own that knows no ed25519 host key. */
const letInToFence = `
ssh-keygen -q -t ecdsa -N "" -f /etc/ssh/ssh_host_ecdsa_key
echo HostKey /etc/ssh/ssh_host_ecdsa_key > /etc/ssh/sshd_config.d/fencing.conf
install -d -m 700 /home/hdfs/.ssh
install -m 600 ${home}/fencing /home/hdfs/.ssh/id_ecdsa
install -m 644 ${home}/fencing.pub /home/hdfs/.ssh/id_ecdsa.pub
install -m 600 ${home}/fencing.pub /home/hdfs/.ssh/authorized_keys`;

/** Failures show within seconds by what is said here and below of times. */
function coreSettings(all: readonly PlacedHost[]): Settings {
  return {
    "fs.defaultFS": "hdfs://lab",
    "ha.zookeeper.quorum": everywhere(all, 2181, ","),
    "net.topology.node.switch.mapping.impl": "org.apache.hadoop.net.TableMapping",
    "net.topology.table.file.name": "/etc/hadoop/conf/racks",
    // Longer than a desktop waits, as Hadoop's own 45 s are.
    "ha.health-monitor.rpc-timeout.ms": 12_000,
    "ipc.client.connect.timeout": 3000,
  };
}

function hdfsSettings(all: readonly PlacedHost[]): Settings {
  const [first, second] = all.map(({ name }) => name);
  return {
    "dfs.nameservices": "lab",
    "dfs.ha.namenodes.lab": "nn1,nn2",
    "dfs.namenode.rpc-address.lab.nn1": `${first}:8020`,
    "dfs.namenode.rpc-address.lab.nn2": `${second}:8020`,
    "dfs.namenode.http-address.lab.nn1": `${first}:9870`,
    "dfs.namenode.http-address.lab.nn2": `${second}:9870`,
    "dfs.client.failover.proxy.provider.lab":
      "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider",
    "dfs.namenode.shared.edits.dir": `qjournal://${everywhere(all, 8485, ";")}/lab`,
    "dfs.namenode.name.dir": "file:///var/lib/hadoop/name",
    "dfs.journalnode.edits.dir": "/var/lib/hadoop/journal",
    "dfs.datanode.data.dir": "file:///data/1/hdfs,file:///data/2/hdfs",
    "dfs.datanode.failed.volumes.tolerated": 1,
    "dfs.hosts.exclude": "/etc/hadoop/conf/dfs.exclude",
    "dfs.ha.automatic-failover.enabled": true,
    // The second always succeeds, as Hadoop's guide advises with JournalNodes: a host without power lets nobody in.
    "dfs.ha.fencing.methods": "sshfence\nshell(/bin/true)",
    "dfs.ha.fencing.ssh.private-key-files": "/home/hdfs/.ssh/id_ecdsa",
    "dfs.blocksize": 1 << 20,
    // Otherwise a volume with less than 1 GB free takes no block.
    "dfs.datanode.round-robin-volume-choosing-policy.additional-available-space": 0,
    "dfs.ha.fencing.ssh.connect-timeout": 3000,
    // A JournalNode that was away is written to from the next roll on, by Hadoop's own settings within two minutes.
    "dfs.ha.log-roll.period": "10s",
    "dfs.ha.tail-edits.period": "5s",
    // A DataNode is dead after 12 s (2 looks and 10 heartbeats), by Hadoop's own settings after 10.5 min.
    "dfs.heartbeat.interval": 1,
    "dfs.namenode.heartbeat.recheck-interval": 1000,
    "dfs.namenode.stale.datanode.interval": 5000,
    // Of so few blocks one would be rounded away.
    "dfs.namenode.safemode.threshold-pct": 1,
    "dfs.namenode.safemode.extension": 1000,
    "dfs.namenode.decommission.interval": "1s",
    "dfs.datanode.disk.check.min.gap": "1s",
    "dfs.namenode.reconstruction.pending.timeout-sec": 5,
    // The first replica stays on the writer's host, however busy that is.
    "dfs.namenode.redundancy.considerLoad": false,
    // Some dozen megabytes make the DataNodes uneven, and both balancers take long enough over them to be watched.
    "dfs.datanode.du.reserved": 384 << 20,
    "dfs.balancer.getBlocks.min-block-size": 1,
    "dfs.balancer.max-size-to-move": 2 << 20,
    "dfs.disk.balancer.max.disk.throughputInMBperSec": 1,
  };
}
