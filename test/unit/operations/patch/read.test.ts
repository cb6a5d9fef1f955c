import { describe, expect, it, vi } from "vitest";
import { buildTakeOut } from "../../../../main/operations/patch/build";
import { takeReadings } from "../../../../main/operations/patch/collect";
import { readDataMounts, readLostMounts } from "../../../../main/operations/patch/mounts";
import {
  findPackageLockHolder,
  readBootState,
  readRebootNeed,
  readVersions,
} from "../../../../main/operations/patch/read";
import { SshError } from "../../../../main/remote/ssh/ssh-error";

vi.mock("../../../../main/monitor/activity/server-load", async (importOriginal) => ({
  ...(await importOriginal()),
  createOnDemandReader:
    (deps) =>
    (node, { parse }) => {
      const text = deps.answer(node);
      return Promise.resolve(
        text === null
          ? { kind: "failed", reason: { code: "ssh/silent", facts: {} } }
          : { kind: "value", value: parse(text) },
      );
    },
}));
vi.mock("../../../../main/operations/readiness/survey", async (importOriginal) => ({
  ...(await importOriginal()),
  startSurvey: (deps) => ({
    observeRequired: (cluster) => Promise.resolve([[cluster.clusterId, { cluster, assessment: deps.assess(cluster) }]]),
  }),
}));
vi.mock("../../../../main/operations/readiness/duties/read", async (importOriginal) => ({
  ...(await importOriginal()),
  readDuties: () => Promise.resolve([{ node: "a", clusterId: "proxied" }]),
}));

const createCluster = (clusterId, ...names) => ({
  clusterId,
  name: clusterId,
  engine: "fake",
  nodes: [],
  members: names.map((node) => ({ member: node, node, settings: {} })),
});
const cluster = createCluster("c", "a", "b");

/** `answer` gives a host's output, or null if it is silent. A snapshot is the servers' version. */
function createDeps(answer, change = {}) {
  const engine = {
    reading: {
      snapshot: () => "14",
      versions: { reported: (version) => ["a", "b"].map((member) => ({ member, product: member, version })) },
    },
    traits: {},
    views: { members: () => [] },
    recovery: { actions: [] },
  };
  const polled = cluster.members.map((memberConfig) => ({ memberConfig, reachability: { state: "reachable" } }));
  const nodes = ["a", "b", "lost"].map((node) => ({
    node,
    reachability: { state: node === "lost" ? "unreachable" : "reachable" },
  }));
  return {
    ...{
      answer,
      getCluster: () => cluster,
      listHostLabels: () => [],
      pause: vi.fn(),
      assess: () => ({ ifGone: polled, nodes }),
    },
    inventory: { read: () => [cluster, createCluster("proxied", "p"), createCluster("other", "o")] },
    getEngineForCluster: () => ({ open: (use) => use(engine) }),
    monitor: { observe: () => Promise.resolve({ snapshot: "15" }), findLastReadings: () => polled },
    access: { retryNow: () => undefined, node: () => ({ state: () => ({ state: "connecting" }) }) },
    ...change,
  };
}

it.each([
  ["running", "up"],
  ["", "up"],
  ["initializing", "booting"],
  ["starting", "booting"],
  ["stopping", "unreachable"],
  [null, "unreachable"],
])("a host whose systemd says %j is %s", async (text, kind) => {
  expect(
    await readBootState(
      createDeps(() => text),
      "a",
    ),
  ).toMatchObject({ kind });
});

it.each([
  ["host-key-changed", true],
  ["unreachable", false],
])("whether a host with the error %s needs an operator", async (kind, needsOperator) => {
  const error = new SshError(kind, "a");
  const access = { retryNow: () => undefined, node: () => ({ state: () => ({ state: "broken", error }) }) };
  expect(
    await readBootState(
      createDeps(() => null, { access }),
      "a",
    ),
  ).toMatchObject({ needsOperator });
});

it.each([
  ["no", false, "no"],
  ["", true, null],
  [null, true, null],
])("the answer %j leaves a reboot due: %s, and names the lock's holder %j", async (text, needsReboot, holder) => {
  const deps = createDeps(() => text);
  expect([await readRebootNeed(deps, "a"), await findPackageLockHolder(deps, "a")]).toEqual([needsReboot, holder]);
});

it("reads the versions of a host's own servers, from a new poll unless the last will do", async () => {
  const deps = createDeps(() => "6.1\n");
  expect([await readVersions(deps, "a"), await readVersions(deps, "a", "last")]).toEqual([
    { kernel: "6.1", servers: ["a 15"] },
    { kernel: "6.1", servers: ["a 14"] },
  ]);
});

describe("the readings for a plan", () => {
  const command = { ...buildTakeOut(0), outForMs: null };

  it.each([
    ["a command", command, ["c"], null],
    ["a take-out", buildTakeOut(1), ["proxied", "c"], null],
    ["a reboot", { ...command, reboots: true }, ["proxied", "c"], [["a", "boot of a"]]],
  ])("of %s cover what goes down with the host", async (_, work, observed, bootIds) => {
    const deps = createDeps((node) => (node === "b" ? null : `boot of ${node}`));
    const { scene, machines } = await takeReadings(deps, ["a"], work);
    expect([[...scene.observed.keys()], machines && [...machines.bootIds], deps.pause.mock.calls]).toEqual([
      observed,
      bootIds,
      [],
    ]);
  });

  it("are taken three times while a server's loss cannot be predicted", async () => {
    const deps = createDeps(() => "", { assess: vi.fn(() => ({ ifGone: [] })) });
    await takeReadings(deps, ["a"], command);
    expect(deps.assess).toHaveBeenCalledTimes(3);
  });
});

it("remembers the mounts of the data, and misses one only on a host that shows it to be gone", async () => {
  const host = (...mounts) =>
    ["path\t/data/db\t/data/db", ...["/", ...mounts].map((point) => `mount\t${point}\txfs`), "complete"].join("\n");
  const view = { cluster, listDataDirectories: () => ["/data/db"] };
  const mounts = await readDataMounts(
    createDeps(() => host("/data")),
    view,
    ["a", "b", "unpolled"],
  );
  expect(mounts).toEqual(["a", "b"].map((member) => ({ member, directory: "/data/db", point: "/data" })));
  const listLost = (ofA) =>
    readLostMounts(
      createDeps((node) => (node === "b" ? host() : ofA)),
      { clusterId: "c", mounts },
    );
  expect([await listLost(host("/data")), await listLost(null)]).toEqual([[mounts[1]], [mounts[1]]]);
});
