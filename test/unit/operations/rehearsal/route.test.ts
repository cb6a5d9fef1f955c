import { describe, expect, it } from "vitest";
import { preferredSuccessorOption } from "../../../../main/engines/api/recovery";
import { engines } from "../../../../tools/setup/all-engines";
import { chooseRoute } from "../../../../main/operations/rehearsal/route";
import { replayCase } from "../../../../tools/record/case";

function open(id: string, name: string, alter = (member) => member) {
  return engines
    .find((one) => one.id === id)
    .open((engine) => {
      const snapshot = engine.reading.snapshot(replayCase(engine, name).map(alter));
      return { engine, snapshot, route: chooseRoute(engine, snapshot) };
    });
}

const listBlockerCodes = ({ route }) => route.wayBack.blockers.map(({ code }) => code);

describe("the route of a rehearsal", () => {
  it.each(["postgresql", "patroni", "etcd", "hdfs", "redis-replication", "elasticsearch"])(
    "names the successor in %s",
    (id) => {
      const { route } = open(id, "healthy");
      expect(route).toMatchObject({ to: route.target, successors: [route.target], wayBack: { blockers: [] } });
      expect(route.group).toEqual(expect.arrayContaining([route.from, route.to]));
      expect(route.from).not.toBe(route.to);
    },
  );

  it.each(["zookeeper", "yarn", "redis-sentinel"])("leaves the successor to the election in %s", (id) => {
    const { route } = open(id, "healthy");
    expect(route).toMatchObject({ to: null, from: route.target });
    expect(route.successors.length).toBeGreaterThan(0);
  });

  it.each(["postgresql", "zookeeper", "yarn"])("tries the restart of every possible successor in %s", (id) => {
    const { route } = open(id, "healthy");
    expect(route.restarts).toEqual(
      route.successors.map((member) => ({ member, action: expect.stringContaining("/restart-") })),
    );
  });

  it("is refused in an engine without a switchover, and for a target that is none", () => {
    expect(open("cassandra", "healthy").route.objections[0].code).toBe("rehearsal/no-switchover");
    const { engine, snapshot } = open("etcd", "healthy");
    expect(chooseRoute(engine, snapshot, "elsewhere").objections[0].code).toBe("rehearsal/target-unknown");
  });

  it("has no way back if Patroni would make another replica synchronous", () => {
    expect(listBlockerCodes(open("patroni", "healthy-synchronous"))).toEqual(["patroni/way-back.synchronous"]);
  });

  // These cases were recorded before the priority was kept.
  const withPriority = (priority: number) => (member) => {
    const value = new Map([["replica-priority", String(priority)]]);
    const runningSettings = { ...member.readings.info, kind: "value", value };
    return { ...member, readings: { ...member.readings, runningSettings } };
  };

  it.each(["redis-replication", "redis-sentinel"])("has no way back to a master with priority 0 in %s", (id) => {
    expect(listBlockerCodes(open(id, "healthy", withPriority(0)))).toEqual([`${id}/priority-zero`]);
  });

  it("steers Sentinel's election with a temporary priority", () => {
    const { engine, snapshot, route } = open("redis-sentinel", "healthy", withPriority(100));
    const wanted = route.successors.at(-1);
    const { steps } = engine.recovery.actions
      .find(({ action }) => action === route.action)
      .plan(snapshot, route.target, { [preferredSuccessorOption]: wanted });

    expect(route.wayBack.isSteered).toBe(true);
    expect(steps[0]).toMatchObject({ title: { facts: { member: wanted } }, isTemporary: true });
    expect(steps.at(-1).effect).toEqual(steps[0].undo.effect);
    expect(steps.at(-1).effect.calls[0].command).toEqual(["CONFIG", "SET", "replica-priority", "100"]);
  });
});
