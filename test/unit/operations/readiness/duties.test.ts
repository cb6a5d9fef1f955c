import { describe, expect, it } from "vitest";
import { listHostDuties, listSavedDuties } from "../../../../main/operations/readiness/duties/duties";

const processNames = new Map([
  ["postgresql", ["postgres"]],
  ["redis-replication", ["redis-server"]],
  ["kafka", ["java"]],
]);
let pidCount = 1;
const run = (name, unit, parentPid = 1) => ({
  pid: (pidCount += 1),
  parentPid,
  name,
  cgroup: unit ? `/system.slice/${unit}` : "/user.slice",
});

function listDuties({ node = "p3", settings = {}, processes = [], addresses = [], resolved = [] }) {
  const members = [1, 2, 3].map((number) => ({
    member: `p${number}`,
    node: `p${number}`,
    settings: { host: `10.0.0.${number}`, port: 5432, control: "systemd:postgresql@15-main.service", ...settings },
  }));
  const inventory = [{ clusterId: "c", name: "c", engine: "postgresql", members }];
  const host = { node, processes, addresses: [`10.0.0.${node[1]}`, ...addresses], resolved: new Map(resolved) };
  return listHostDuties(host, { inventory, processNames, leaderHosts: new Map([["c", ["p1"]]]) });
}

describe("the client address", () => {
  const virtual = { settings: { clientHost: "10.0.0.9", clientPort: 6432 }, addresses: ["10.0.0.9"] };
  it.each([
    ["a proxy on a standby's host", { settings: { clientHost: "10.0.0.3", clientPort: 6432 } }, ["stops"]],
    ["a proxy on the leader's host", { node: "p1", settings: { clientHost: "10.0.0.1", clientPort: 6432 } }, ["stops"]],
    ["a proxy on a host without a server", { node: "e7", settings: { clientHost: "10.0.0.7" } }, ["stops"]],
    ["a proxy by its name", { settings: { clientHost: "db" }, resolved: [["db", ["10.0.0.3"]]] }, ["stops"]],
    [
      "one of the proxies of a name",
      { settings: { clientHost: "db" }, resolved: [["db", ["10.0.0.2", "10.0.0.3"]]] },
      [],
    ],
    ["the leader's own address", { node: "p1", settings: { clientHost: "10.0.0.1" } }, []],
    ["an address that nothing moves", virtual, ["stops"]],
    ["an address of keepalived", { ...virtual, processes: [run("keepalived")] }, ["none"]],
    [
      "an address that a switchover moves",
      { ...virtual, node: "p1", settings: { ...virtual.settings, afterPromotionCommand: "move" } },
      [],
    ],
    ["another host's address", { settings: { clientHost: "10.0.0.2" } }, []],
  ])("as %s", (_what, host, effects) => {
    expect(listDuties(host).map(({ effect }) => effect)).toEqual(effects);
  });
});

describe("a server that was never added", () => {
  const saved = run("postgres", "system-postgresql.slice/postgresql@15-main.service");
  const describeDuties = (...processes) =>
    listDuties({ processes: [saved, run("postgres", "", saved.pid), ...processes] }).map(({ effect, message }) => [
      effect,
      message.facts.servers,
    ]);

  it("is not confused with a saved one, its workers or a user's program", () => {
    expect(describeDuties(run("java"), run("python3", "fail2ban.service"))).toEqual([]);
  });

  it("makes the loss of its host unknown, also beside a saved server of its kind", () => {
    expect(describeDuties(run("redis-server"))).toEqual([["unknown", "redis-server"]]);
    expect(describeDuties(run("postgres", "postgresql@13-old.service"))).toEqual([
      ["unknown", "postgresql@13-old.service"],
    ]);
  });

  it("is only named if it may be of no engine", () => {
    expect(describeDuties(run("java", "jenkins.service"))).toEqual([["none", "jenkins.service"]]);
  });
});

it("names the hosts behind a jump host, and the backups that a host holds", () => {
  const inventory = [{ name: "c", members: [{ node: "p1" }], backups: [{ node: "p3" }] }];
  const jumps = new Map([
    ["p1", ["p3"]],
    ["p2", []],
    ["p3", []],
  ]);
  expect(listSavedDuties("p3", inventory, jumps)).toMatchObject([
    { kind: "jump-host", hosts: ["p1"] },
    { kind: "backups" },
  ]);
  expect(listSavedDuties("p2", inventory, jumps)).toEqual([]);
});
