import { describe, expect, it } from "vitest";
import { ago, buildStatus, createSite, latest, listCodes, say, toRecords } from "./site";

const ready = ["phase|files|0", "phase|replay|2000", "phase|ready|5000", "expires|9"];
const ended = "ended|7000|success";
const only = (...status) => ({ statuses: [buildStatus(...status)] });
const refusal = (code) => ({ sentence: { code } });

describe("the plan of a rebuild", () => {
  const purpose = { kind: "rebuild", areOthersGone: false };
  const checked = [...ready, "data-bytes|500", "timeline|2"];

  function createLostSite(changes = {}, change = {}, dialect = "postgres") {
    const members = ["n1", "n2"].map((member) => ({
      ...{ member, node: member, isDown: true, reachability: { state: "reachable" }, data: { kind: "empty" } },
      ...{ blockers: [], stops: [], files: { dataDirectory: "/data", account: "db" }, conditions: {} },
      ...changes[member],
    }));
    const rebuild = {
      listMembers: () => members,
      listBlockers: () => [],
      prepareCopy: () => ({}),
      planLeader: () => ({}),
    };
    return createSite(dialect, { rebuild, reference: {}, ...change });
  }
  const blocked = { blockers: [say("no-unit")] };

  it.each([
    ["the engine has none", {}, { rebuild: undefined }, {}, ["rebuild.unsupported"]],
    ["a server runs", { n2: { isDown: false } }, {}, {}, ["safety/total-loss.not-down"]],
    [
      "the servers have data",
      {},
      { files: "startable" },
      {},
      ["safety/total-loss.startable", "safety/total-loss.startable"],
    ],
    ["the host has no member", {}, {}, { node: "vault" }, ["rebuild.no-member"]],
    ["no member could lead", { n1: blocked }, {}, { node: "n1" }, ["no-unit"]],
    ["there are only dumps", {}, only("dump"), {}, ["rebuild.needs-physical"]],
  ])("is refused if %s", async (_, members, change, request, refused) => {
    expect(await createLostSite(members, change).plan(purpose, request)).toMatchObject({ refused });
  });

  it.each([
    ["the last leader's host", { n2: { ledLast: true } }, "n2"],
    ["a host whose member can lead", { n1: { ...blocked, ledLast: true } }, "n2"],
  ])("begins with a copy on %s", async (_, members, node) => {
    const planned = await createLostSite(members).plan(purpose);
    expect(planned).toMatchObject({
      action: "restore/rebuild-copy",
      node,
      settings: { is_for_rebuild: "1", keep_seconds: "14400" },
    });
    expect(planned.notes).toEqual(["title.latest", "plan.backup", "plan.limits", "plan.for-rebuild"]);
    expect(planned.steps[0].effect.command.stdin).toContain("replication-role");
  });

  const reaching = (reading) => ({
    statuses: [{ ...buildStatus("pgbackrest"), reading: { ...buildStatus("pgbackrest").reading, ...reading } }],
  });
  it.each([
    ["installs a checked copy", checked, {}, "restore/rebuild"],
    ["waits for a copy in progress", [], {}, "restore/rebuild.restoring"],
    ["makes another copy if the first is gone", [...checked, ended], {}, "restore/rebuild-copy"],
    [
      "makes another copy if the archive has grown",
      checked,
      reaching({ recoveryPointAt: ago(0) }),
      "restore/rebuild-copy",
    ],
    ["makes another copy if there are newer logs", checked, { files: "newer-logs" }, "restore/rebuild-copy"],
    ["refuses a timeline that is taken", checked, reaching({ strayTimeline: 2 }), "restore/rebuild.timeline-taken"],
    ["refuses tablespaces", [...checked, "tablespace|fast"], {}, "restore/rebuild.tablespaces"],
    ["gives the runner's objection", checked, { objections: [say("busy")] }, "busy"],
  ])("then %s", async (_, lines, change, outcome) => {
    const site = createLostSite();
    await site.start(purpose);
    Object.assign(site, { records: toRecords(...lines) }, change);
    const { plan, objections } = await site.ask("plan", { purpose });
    expect(plan?.action ?? objections[0].code).toBe(outcome);
  });

  it("names the rebuild that can be continued, when that one's data refuses a new one", async () => {
    const operations = [{ operationId: "1234", kind: "rebuild", clusterIds: ["c"], actions: ["continue", "abandon"] }];
    const { objections } = await createLostSite({}, { files: "startable", operations }).plan(purpose);
    expect(objections[0]).toEqual({ code: "restore/rebuild.unfinished", facts: { id: "1234" } });
  });

  it("reads the cluster and its sources afresh", async () => {
    const site = createLostSite();
    await site.plan(purpose);
    expect([site.polled, site.readSources]).toEqual([["c"], ["pgbackrest"]]);
  });

  it("rolls a dump of MySQL forward", async () => {
    expect(await createLostSite({}, only("dump"), "mysql").plan(purpose)).toMatchObject({
      settings: { backups: "new", follows_logs: "yes" },
    });
  });

  it.each([
    [[], { replicationRoles: [], hasLogin: false }],
    [
      [
        "replication-role|postgres|t",
        "replication-role|replicator|f",
        "has-login",
        "disabled-event|shop.add_partition",
      ],
      {
        archiveSlots: [],
        disabledEvents: ["shop.add_partition"],
        replicationRoles: [
          { name: "postgres", isSuperuser: true },
          { name: "replicator", isSuperuser: false },
        ],
        hasLogin: true,
      },
    ],
  ])("makes the copy's member the leader while the archive stands still, with %j", async (lines, restored) => {
    const orders = [];
    const site = createLostSite(
      {},
      { ...reaching({ recoveryPointAt: ago(1) }), records: toRecords(...checked, ...lines) },
    );
    site.rebuild.prepareCopy = (_snapshot, order) => (orders.push(order), {});
    await site.start(purpose);
    await site.ask("plan", { purpose });
    await site.ask("plan", { purpose, node: "n1" });
    expect(orders).toMatchObject(Array(2).fill({ leader: "n1", followers: ["n2"], restored }));
  });

  it("installs no ordinary copy, and none from another host or source", async () => {
    const site = createLostSite(
      {},
      { records: toRecords(...checked), statuses: [buildStatus("pgbackrest"), buildStatus("barman")] },
    );
    const planAction = async (request) => (await site.ask("plan", { purpose, ...request })).plan.action;
    await site.start(latest);
    expect(await planAction({})).toBe("restore/rebuild-copy");
    await site.start(purpose);
    expect([await planAction({ node: "n2" }), await planAction({ source: "barman" })]).toEqual([
      "restore/rebuild-copy",
      "restore/rebuild-copy",
    ]);
  });

  it("states what the copy lacks as a loss, and cannot be approved as a copy", async () => {
    const site = createLostSite(
      {},
      { records: toRecords(...checked, "gap|A1", "reading|shop|public|cache|cache|unlogged", "rows|0") },
    );
    await site.start(purpose);
    const { plan } = await site.ask("plan", { purpose });
    expect(listCodes(plan.effects.map(({ message }) => message))).toEqual(["rebuild.point", "gap", "check.unlogged"]);
    await expect(site.ask("approve", plan)).rejects.toMatchObject(refusal("recovery/plan-gone"));
  });
});
