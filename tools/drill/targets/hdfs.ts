import { request, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { waitForOutput } from "../../lab/clusters/cluster-recipe";
import type { Lab } from "../../lab/start-lab";
import type { DrillClient, DrillTarget } from "../drill-target";

const nameNodeHosts = ["h1", "h2"];

/** A DataNode sends "100 Continue" unasked, which `fetch` takes for an error. */
async function send(method: string, url: URL | string, body = "") {
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    request(url, { method, agent: false, signal: AbortSignal.timeout(15_000) }, resolve)
      .on("error", reject)
      .end(body),
  );
  const content = await text(response);
  if ((response.statusCode ?? 500) >= 400) throw new Error(`${String(url)}: ${response.statusCode} ${content}`);
  return { content, location: response.headers.location };
}

/** Sends a WebHDFS request to a NameNode, and follows it to the DataNode that it names. Like Hadoop's client, it asks for another if that one is away. */
async function ask(lab: Lab, address: string, method: string, path: string, body?: string): Promise<string> {
  const { content, location } = await send(method, `http://${address}:9870/webhdfs/v1/${path}&user.name=hdfs`);
  if (location === undefined) return content;
  const url = new URL(location);
  url.hostname = lab.host(url.hostname).address;
  // The DataNode would otherwise try a lost NameNode first, for every request.
  url.searchParams.set("namenoderpcaddress", `${address}:8020`);
  try {
    return (await send(method, url, body)).content;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall !== "connect" || path.includes("excludedatanodes")) throw error;
    return ask(lab, address, method, `${path}&excludedatanodes=${url.hostname}`, body);
  }
}

/** Like a job, the client reads its input and then writes a file. */
function connectToHdfs(address: string, lab: Lab): Promise<DrillClient> {
  return Promise.resolve({
    close: () => undefined,
    write: async (id) => {
      await ask(lab, address, "GET", "input?op=OPEN");
      await ask(lab, address, "PUT", `drill/${id}?op=CREATE`, "row");
      return true;
    },
    read: async () => {
      const listing = JSON.parse(await ask(lab, address, "GET", "drill?op=LISTSTATUS"));
      const files: readonly { pathSuffix: string; length: number }[] = listing.FileStatuses.FileStatus;
      return {
        ids: new Set(files.filter(({ length }) => length > 0).map((one) => Number(one.pathSuffix))),
        isLeader: true,
      };
    },
  });
}

/** A failover controller exits if it starts before ZooKeeper has a quorum. */
const restartControllerScript = `mkdir /etc/systemd/system/hadoop-hdfs-zkfc.service.d
printf '[Service]\\nRestart=on-failure\\nRestartSec=3\\n' > /etc/systemd/system/hadoop-hdfs-zkfc.service.d/restart.conf
systemctl daemon-reload`;

export const hdfs: DrillTarget = {
  engine: "hdfs",
  requiredEngine: "zookeeper",
  hosts: ["h1", "h2", "h3"],
  unit: "hadoop-hdfs-namenode",
  unitHosts: nameNodeHosts,
  writeIntervalMs: 2_000,
  prepare: async (lab) => {
    for (const host of nameNodeHosts) await lab.run(host, restartControllerScript);
    const create =
      "curl -sS -L -X PUT -d input -w '%{http_code}' 'http://h1:9870/webhdfs/v1/input?op=CREATE&user.name=hdfs&overwrite=true'";
    await waitForOutput(lab.run, "h1", create, /^201$/);
  },
  connect: connectToHdfs,
};
