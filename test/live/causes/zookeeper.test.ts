import { connect } from "node:net";
import { beforeAll, describe, expect, it } from "vitest";
import { openLabConsole, runAllCleanups, summarizeRun } from "../../../tools/lab/console";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";
import { shareCluster } from "../between-scenarios";
import { awaitCause } from "./await-cause";
import { awaitService, listSuggestions, measureRoomKib, rereadDisks, runRepair } from "./repairs";

const why = checkLabRequirements();
const data = "/var/lib/zookeeper/version-2";

describe.skipIf(why !== null)(`Causes in ZooKeeper ${why ?? ""}`, () => {
  let lab, app;
  const cleanUps = [];

  async function findFollower() {
    const { members } = await awaitService(app);
    return members.find(({ role }) => role.value === "zookeeper/role.follower").member;
  }

  async function restartAfter(host, script) {
    cleanUps.push(() => lab.run(host, "systemctl start zookeeper"));
    await lab.run(host, `systemctl stop zookeeper\n${script}\nsystemctl start zookeeper`);
  }

  shareCluster({
    start: async () => {
      lab = await startLab("zookeeper");
      app = openLabConsole(lab.adminSshConfigPath);
      return { lab, console: app };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      await awaitService(app);
    },
  });
  beforeAll(() => app.findAndKeep("z1", "zookeeper"));

  it("an empty transaction log is named, and deleting it is enough", async () => {
    const host = await findFollower();
    await restartAfter(host, `install -o zookeeper /dev/null ${data}/log.ff00000001`);
    const shown = await awaitCause(app, "zookeeper/cause.empty-log");
    expect(shown.commands).toEqual([{ node: host, text: `rm ${data}/log.ff00000001` }]);
    await runRepair(lab, shown);
  });

  it("a blocked quorum port is named, and a resync through it is refused", async () => {
    const host = await findFollower();
    cleanUps.push(() => lab.faults.healPorts(host));
    await lab.faults.cutPort(host, 2888);
    expect((await awaitCause(app, "investigate/link.unanswered")).cause).toContain(":2888");
    expect(await listSuggestions(app)).toEqual([]);
    const { objections } = await app.plan("zookeeper/resync-server", host);
    expect(objections.map(({ code }) => code)).toContain("safety/refill-unreachable");
  });

  it("a server that has accepted a newer epoch than the leader's is resynced while it keeps trying", async () => {
    const host = await findFollower();
    await restartAfter(host, `printf 240 >${data}/acceptedEpoch`);
    await awaitCause(app, "zookeeper/cause.newer-epoch");
    expect(summarizeRun(await app.recover("zookeeper/resync-server", host))).toBe("done");
  });

  it("a client that uses up its connections is named", async () => {
    const open = () => connect({ host: lab.host("z2").address, port: 2181 }).on("error", () => undefined);
    const sockets = Array.from({ length: 60 }, open);
    const timer = setInterval(() => sockets.push(open(), open(), open()), 200);
    cleanUps.push(() => {
      clearInterval(timer);
      for (const socket of sockets) socket.destroy();
      return Promise.resolve();
    });
    expect((await awaitCause(app, "zookeeper/cause.client-limit")).cause).toMatch(/^198\.1[89]\.\S+ has reached .* 60/);
  });

  it("snapshots that fill the disk get a purge command that frees it", async () => {
    const eachKib = Math.floor((await measureRoomKib(lab, "z3", data, 0.97)) / 20);
    cleanUps.push(() => lab.run("z3", `rm -f ${data}/snapshot.[1-9] ${data}/snapshot.[12][0-9]`));
    // The purge keeps the three newest snapshots that end like a complete one.
    await lab.run(
      "z3",
      `cd ${data}; newest=$(ls -t snapshot.* | head -n 1)
for n in $(seq 20); do fallocate -l ${eachKib}k snapshot.$n; done; for n in 21 22 23; do cp -p $newest snapshot.$n; done`,
    );
    await rereadDisks(app);
    await runRepair(lab, await awaitCause(app, "zookeeper/cause.not-purged"));
    await rereadDisks(app);
    expect(await lab.run("z3", `ls ${data}`)).not.toMatch(/^snapshot\.20$/m);
  });

  it("a name that /etc/hosts maps to loopback is found", async () => {
    const { address } = lab.host("z1");
    const edit = (from, to) => `sed -i 's/^server.1=${from}:/server.1=${to}:/' /etc/zookeeper/conf/zoo.cfg*`;
    cleanUps.push(() => lab.run("z1", `${edit("own-name", address)}; systemctl restart zookeeper`));
    await restartAfter("z1", `echo '127.0.1.1 own-name' >>/etc/hosts; ${edit(address, "own-name")}`);
    expect((await awaitCause(app, "investigate/link.listens-on-loopback")).repair).toContain("server.1");
  });
});
