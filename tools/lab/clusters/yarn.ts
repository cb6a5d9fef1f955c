import { untilSays, type ClusterRecipe, type PlacedHost } from "./cluster-recipe";
import { everywhere, layOut, unit, version, type Settings } from "./hadoop-host";
import { zookeeper } from "./zookeeper";

/**
 * YARN 3.4: a ResourceManager on each of y1 and y2, one of them active; a NodeManager and a ZooKeeper server on each of y1 to y3. Its
 * applications need no file system but that of their hosts. `hadoop` has HDFS on the same hosts.
 */
export const yarn: ClusterRecipe = {
  name: "yarn",
  layers: [{ name: "hadoop", version }],
  hosts: [1, 2, 3].map((number) => ({
    name: `y${number}`,
    lastNumber: 130 + number,
    memoryMb: 1280,
    disks: ["/data/1", "/var/lib/zookeeper"],
  })),
  prepare: (host, all) => `${zookeeper.prepare(host, all)}\n${prepare(host, all)}`,
  bringUp: async (runOn, all) => {
    const masters = all.slice(0, 2);
    const start = async (hosts: readonly PlacedHost[], daemon: string): Promise<void> =>
      void (await Promise.all(
        hosts.map(({ name }) => runOn(name, `systemctl enable --now hadoop-yarn-${daemon} 2>&1`)),
      ));
    // A ResourceManager ends where it finds no ZooKeeper.
    await zookeeper.bringUp(runOn, all);
    await Promise.all([start(masters, "resourcemanager"), start(all, "nodemanager")]);
    const ask = masters.map(({ name }) => `curl -s -m 3 http://${name}:8088/ws/v1/cluster`);
    const states = ask.map((one) => `${one}/info`).join("; ");
    const metrics = ask.map((one) => `${one}/metrics`).join("; ");
    const isWhole = /STANDBY[^]*"activeNodes":3|ACTIVE[^]*STANDBY[^]*"activeNodes":3/;
    await untilSays(runOn, masters[0]?.name ?? "", `${states}; ${metrics}; true`, isWhole, healthyWithinMs);
  },
};

/** Eight Java machines start on what may be two busy processors. */
const healthyWithinMs = 300_000;

function prepare(host: PlacedHost, all: readonly PlacedHost[]): string {
  const isMaster = all.indexOf(host) < 2;
  return `
${layOut("yarn", { "core-site": coreSettings, "yarn-site": yarnSettings(all), "capacity-scheduler": queues })}
touch /etc/hadoop/conf/yarn.exclude
mkdir -p /data/1/yarn
${["nodemanager", ...(isMaster ? ["resourcemanager"] : [])].map((daemon) => unit("yarn", daemon)).join("\n")}
chown -R yarn: /data/1/yarn /var/log/hadoop
`;
}

const coreSettings: Settings = { "fs.defaultFS": "file:///" };

/** Failures show within seconds by what is said here of times. */
function yarnSettings(all: readonly PlacedHost[]): Settings {
  const [first = "", second = ""] = all.map(({ name }) => name);
  return {
    "yarn.resourcemanager.ha.enabled": true,
    "yarn.resourcemanager.cluster-id": "lab",
    "yarn.resourcemanager.ha.rm-ids": "rm1,rm2",
    "yarn.resourcemanager.hostname.rm1": first,
    "yarn.resourcemanager.hostname.rm2": second,
    "yarn.resourcemanager.recovery.enabled": true,
    "yarn.resourcemanager.store.class": "org.apache.hadoop.yarn.server.resourcemanager.recovery.ZKRMStateStore",
    "hadoop.zk.address": everywhere(all, 2181, ","),
    "yarn.resourcemanager.nodes.exclude-path": "/etc/hadoop/conf/yarn.exclude",
    // A NodeManager is lost after 10 s without a heartbeat, by Hadoop's own settings after ten minutes.
    "yarn.nm.liveness-monitor.expiry-interval-ms": 10_000,
    "yarn.resourcemanager.connect.retry-interval.ms": 500,
    // With a port that changes it would come back from a restart as another one.
    "yarn.nodemanager.address": "${yarn.nodemanager.hostname}:8041",
    "yarn.nodemanager.resource.memory-mb": 512,
    "yarn.nodemanager.resource.cpu-vcores": 4,
    "yarn.scheduler.minimum-allocation-mb": 64,
    "yarn.nodemanager.vmem-check-enabled": false,
    "yarn.nodemanager.local-dirs": "/data/1/yarn/local",
    "yarn.nodemanager.log-dirs": "/data/1/yarn/logs",
    "yarn.nodemanager.disk-health-checker.interval-ms": 2_000,
    "yarn.application.classpath": "/opt/hadoop/lib/*,/etc/hadoop/conf",
  };
}

const queues: Settings = {
  "yarn.scheduler.capacity.root.queues": "default,reports",
  "yarn.scheduler.capacity.root.default.capacity": 50,
  "yarn.scheduler.capacity.root.reports.capacity": 50,
  "yarn.scheduler.capacity.root.default.maximum-capacity": 100,
  // One user may have more than the queue's share where others leave room.
  "yarn.scheduler.capacity.root.default.user-limit-factor": 2,
  "yarn.scheduler.capacity.root.reports.maximum-capacity": 100,
};
