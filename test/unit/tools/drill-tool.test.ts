import { describe, expect, it } from "vitest";
import { drillKinds } from "../../../tools/drill/kinds";
import { parseDrillCommand } from "../../../tools/drill/command-line";
import { breakOff, summarizeResults } from "../../../tools/drill/results";
import { toRecipe } from "../../../tools/lab/clusters/recipes";

const parse = (line: string) => parseDrillCommand(line.split(" ").filter(Boolean), drillKinds);

describe("the drill's command line", () => {
  it.each([
    ["", /Name a kind of drill.*faults, returning-primary/],
    ["postgresql", /"postgresql" is no kind of drill/],
    ["faults", /Name one or more of: postgresql/],
    ["returning-primary etcd", /"etcd" is no cluster.*: postgresql, mariadb, mysql, redis-replication\.$/],
    ["faults etcd etcd", /each cluster once/],
    ["faults etcd --fault ssh-lost", /"ssh-lost" is no fault.*leader-killed/],
    ["faults etcd --rounds 0", /--rounds takes a positive whole number/],
    ["restore mysql-8.0 --fencing", /does not take --fencing/],
    ["referee postgresql --weakness unlogged-table", /Name a value of --event/],
    ["referee mariadb --event rehearse --weakness unlogged-table", /"unlogged-table" is no weakness of mariadb/],
  ])("rejects %j before a lab starts", (line, message) => {
    expect(() => parse(line)).toThrow(message);
  });

  it("plays ten rounds, unless a time is given", () => {
    expect(parse("sequences mysql")).toMatchObject({ firstSeed: 1, roundCount: 10, minutes: Infinity });
    expect(parse("sequences mysql --minutes 5")).toMatchObject({ roundCount: Infinity, minutes: 5 });
  });

  it("takes the named faults in turn", () => {
    const { options } = parse("faults etcd --fault disk-full --fault leader-hung");
    const drawn = [1, 2, 3].map((seed) => drillKinds.faults.describeRound("etcd", seed, options));
    expect(drawn).toEqual(["disk-full", "leader-hung", "disk-full"]);
  });
});

it.each(Object.entries(drillKinds))("the lab has every cluster of the drill %s", (name, kind) => {
  for (const cluster of parse(`${name} ${kind.clusters.join(" ")}`).clusters)
    expect(toRecipe(kind.findRecipe?.(cluster) ?? cluster).hosts).not.toEqual([]);
});

it("adds up the counts and takes the median times of each cluster", () => {
  const round = (cluster, verdict, lost, outage) => ({ cluster, verdict, counts: { lost }, timesMs: { outage } });
  const results = [
    round("patroni", "passed", 0, 20_300),
    round("patroni", "failed", 3, 90_000),
    round("patroni", "passed", 1, 1_000),
    { cluster: "etcd", ...breakOff("the worker exited with 1") },
  ];
  expect(summarizeResults(results)).toEqual({
    "rounds passed": { patroni: 2, etcd: 0 },
    "rounds failed": { patroni: 1, etcd: 0 },
    "rounds broken off": { patroni: 0, etcd: 1 },
    lost: { patroni: 4 },
    "outage, median in s": { patroni: 20.3 },
  });
});
