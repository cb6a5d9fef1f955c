import { expect, it } from "vitest";
import { openFixture } from "../../base/migrations/fixture";

const release = "3-9f25ed58";

it("says that it knows nothing about a cluster that it cannot reach, once", async () => {
  const { evenkeel } = openFixture(release);
  expect(await evenkeel("readiness", "orders", "--last")).toMatchObject({
    code: 3,
    out: expect.stringContaining("No check of orders"),
  });
  const { code, out } = await evenkeel("readiness", "orders", "--json");
  const { status, clusters, fixes } = JSON.parse(out);
  expect([code, status]).toEqual([3, "UNKNOWN"]);
  const answers = Object.fromEntries(clusters[0].answers.map(({ question, answer }) => [question, answer]));
  expect(answers).toMatchObject({
    "host-loss": "unknown",
    recovery: "unknown",
    reboot: "unknown",
    settings: "unknown",
  });
  expect(clusters[0].risks.filter(({ level }) => level === "unknown")).toHaveLength(1);
  expect(fixes.map(({ title }) => title.text)).toContain("Find out what keeps orders from being checked");
}, 120_000);

it("keeps an acceptance until its end date, and records it", async () => {
  const { evenkeel, editRecord, readLog } = openFixture(release);
  const accept = (...words) => evenkeel("accept", "orders", ...words);
  const isAccepted = async () => {
    const [{ risks }] = JSON.parse((await evenkeel("readiness", "orders", "--last", "--json")).out).clusters;
    return risks.find(({ question }) => question === "host-loss").acceptance !== null;
  };
  expect(await accept("host-loss", "--for", "1d")).toMatchObject({
    code: 3,
    out: expect.stringContaining("--reason"),
  });
  expect(await accept("hostloss", "--reason", "retired", "--for", "1d")).toMatchObject({
    code: 3,
    out: expect.stringContaining("hostloss"),
  });
  expect(await accept("host-loss", "--reason", "retired", "--for", "1d")).toMatchObject({ code: 0 });
  expect(JSON.stringify(readLog("changes.log").at(-1))).toMatch(
    /accepted risk: host-loss-\w+","before":null,"after":"retired"/,
  );
  expect(await isAccepted()).toBe(true);
  editRecord("inventory", ([{ acceptedWarnings }]) => (acceptedWarnings.at(-1).untilMs -= 2 * 86_400_000));
  expect(await isAccepted()).toBe(false);
  await accept("host-loss", "--reason", "retired", "--for", "1d");
  await accept("--revoke", "host-loss");
  expect(await isAccepted()).toBe(false);
}, 120_000);

it("labels only saved hosts, and takes a label for its hosts", async () => {
  const { evenkeel, readJson } = openFixture(release);
  const hosts = readJson("inventory.json")
    .find(({ name }) => name === "orders")
    .nodes.map(({ node }) => node);
  expect(await evenkeel("readiness", "label", "nowhere", "--rack", "a")).toMatchObject({ code: 3 });
  await evenkeel("readiness", "label", ...hosts, "--rack", "rack a", "--zone", "east");
  expect(await evenkeel("readiness", "lose", "rack a")).toMatchObject({
    code: 2,
    out: expect.stringContaining("Every server"),
  });
  expect((await evenkeel("readiness", "lose", "eats")).out).toContain("east");
  const { labels } = JSON.parse((await evenkeel("readiness", "label", hosts[0], "--rack", "", "--json")).out);
  expect(labels).toEqual([{ node: hosts[0], kind: "zone", name: "east" }]);
}, 120_000);
