import { describe, expect, it } from "vitest";
import { buildSessionPlanRequest, listSessionActs } from "../../../contract/logic/sessions";
import { createPostgresqlSessions } from "../../../main/engines/postgresql/server/activity/live-sessions";
import { redisSessions } from "../../../main/engines/redis/server/activity/live-sessions";
import { arrangeSessions } from "../../../main/engines/shared/sessions/arrange";
import { evaluateSessionCondition } from "../../../main/engines/shared/sessions/plan";
import { composeSessionRecovery } from "../../../main/recovery/runner/plan/session-recovery";
import { buildExampleSession as session } from "../../../tools/gallery/example-sessions";

const arrange = (sessions, choice = {}) => arrangeSessions({ sessions, notes: [] }, choice);
const draw = ({ rows }) => rows.map(({ id, depth, blockedCount }) => `${">".repeat(depth)}${id}:${blockedCount}`);
const waiter = (id, blocker, own = {}) =>
  session(id, { state: "lock", forMs: 9_000, waitsFor: [String(blocker)], ...own });

describe("the list of sessions", () => {
  const chain = [
    session(9),
    session(8, { state: "running", forMs: 60_000 }),
    waiter(4, 2, { client: "billing" }),
    waiter(3, 1),
    waiter(2, 1, { forMs: 20_000 }),
    session(1),
  ];

  it("puts a lock chain first, also under an idle holder, and leaves out other idle sessions", () => {
    expect(draw(arrange(chain))).toEqual(["1:3", ">2:1", ">>4:0", ">3:0", "8:0"]);
    expect(arrange(chain).queue).toMatchObject({ count: 3, waitedMs: 20_000, holder: { id: "1" } });
    expect(draw(arrange(chain, { includesIdle: true })).at(-1)).toBe("9:0");
  });

  it("keeps the blockers of a match, and the queue whatever the filter", () => {
    expect(draw(arrange(chain, { filter: "BILLING" }))).toEqual(["1:3", ">2:1", ">>4:0"]);
    expect(arrange(chain, { filter: "nobody" })).toMatchObject({ rows: [], queue: { count: 3 } });
  });

  it("lists each session of a deadlock once, and blames none of them", () => {
    const list = arrange([waiter(3, 2, { forMs: 30_000 }), waiter(1, 2), waiter(2, 1)]);
    expect(list.rows.map(({ id }) => id).toSorted()).toEqual(["1", "2", "3"]);
    expect(list.queue).toEqual({ count: 3, waitedMs: 30_000, holder: null });
  });

  it("reports no queue for short waits, and no holder that is not listed", () => {
    expect(arrange([session(1), waiter(2, 1, { forMs: 900 })]).queue).toBeNull();
    expect(arrange([waiter(2, 1)])).toMatchObject({ rows: [{ waitsFor: [] }], queue: { holder: null } });
  });

  it("counts a chain of 10,000 sessions, and sends only its start", () => {
    const list = arrange([session(0), ...Array.from({ length: 9_999 }, (_, at) => waiter(at + 1, at))]);
    expect([list.rows.length, list.matchCount, list.queue.holder.blockedCount]).toEqual([100, 10_000, 9_999]);
  });
});

describe("the plan for one session", () => {
  const login = { target: { kind: "socket", path: "/s" }, user: "postgres", database: "postgres" };
  const source = {
    ...createPostgresqlSessions(() => login),
    listServers: () => [{ member: "p1", node: "p1", memberConfig: {} }],
  };
  const show = (sessions) => () => ({ kind: "value", value: { sessions, notes: [] } });
  const running = session(7, { origin: "500", state: "running", statementAtMs: 900, transactionAtMs: 800 });
  const plan = (act, seen, now) => {
    const { action, target, options } = buildSessionPlanRequest(act, "p1", { blockedCount: 0, ...seen });
    return composeSessionRecovery(action, target, options).plan({ activity: { sessions: source } }, null, show(now));
  };
  const holder = { ...running, blockedCount: 2 };

  it.each([
    ["end", running, { origin: "501" }, "sessions/gone"],
    ["cancel", running, { origin: "501" }, "sessions/gone"],
    ["cancel", running, { statementAtMs: 901 }, "sessions/moved-on.cancel"],
    ["cancel", running, { state: "idle" }, "sessions/moved-on.cancel"],
    ["end", holder, { transactionAtMs: 801 }, "sessions/moved-on.end"],
    ["end", holder, { transactionAtMs: null }, "sessions/moved-on.end"],
    ["cancel", running, { state: "commit" }, "sessions/committing"],
    ["end", running, { state: "commit" }, "sessions/committing"],
    ["end", running, { isClient: false }, "sessions/not-a-client"],
  ])("refuses to %s after the change %#", (act, seen, change, code) => {
    expect(plan(act, seen, [{ ...seen, ...change }])).toMatchObject({ steps: [], blockers: [{ code }] });
  });

  it("ends a session that blocks nobody, whatever it has begun since", () => {
    expect(plan("end", running, [{ ...running, transactionAtMs: 5_000 }]).steps).toHaveLength(1);
  });

  it("is verified only by a reading that lacks the statement or the session", () => {
    const check = (act, lookUp) =>
      evaluateSessionCondition(source, null, plan(act, running, [running]).goal[0], lookUp)?.code ?? "holds";
    const next = show([{ ...running, statementAtMs: 901 }]);
    expect([check("cancel", show([running])), check("cancel", next)]).toEqual(["sessions/not-done.cancel", "holds"]);
    expect([check("end", next), check("end", show([]))]).toEqual(["sessions/not-done.end", "holds"]);
    expect(check("end", () => ({ kind: "failed", reason: { code: "wire/silent" } }))).toBe("wire/silent");
    expect(check("end", undefined)).toBe("sessions/unread");
  });

  it.each([
    ["7 OR true (p1)", { origin: "500" }],
    ["7 (p1)", { origin: "500 OR true" }],
    ["7 (p1)", { origin: "500", since: "1 OR true" }],
    ["7 (p1)", undefined],
  ])("takes no text for a number: %s %o", (target, options) => {
    const planned = composeSessionRecovery("sessions/end", target, options).plan(
      { activity: { sessions: source } },
      null,
      show([]),
    );
    expect(planned.blockers).toMatchObject([{ code: "sessions/invalid" }]);
  });
});

it("offers Redis a cancel only for a blocked client, and lists neither replicas nor Evenkeel", () => {
  const clients = [
    "id=5 addr=10.0.0.4:40 name= age=90 idle=1 flags=S db=0 cmd=replconf user=default",
    "id=19 addr=10.0.0.9:41 name=worker age=12 idle=5 flags=b db=0 cmd=blpop user=default",
    "id=20 addr=10.0.0.9:42 name= age=5 idle=5 flags=P db=0 cmd=subscribe user=default",
    "id=21 addr=10.0.0.9:43 name= age=50 idle=0 flags=N db=0 cmd=get user=shop",
    "id=22 addr=127.0.0.1:44 name= age=3 idle=0 flags=N db=0 cmd=client|list user=default",
  ].join("\n");
  const lookUp = ({ ask, parse }) => ({
    kind: "value",
    value: parse(JSON.stringify(ask.command[0] === "INFO" ? "# Server\r\nrun_id:9f2c\r\n" : clients)),
  });
  const { sessions } = redisSessions.read({ settings: { host: "h", port: 1, user: "" } }, lookUp).value;
  expect(sessions.map((one) => [one.id, one.origin, one.state, listSessionActs(one).join()])).toEqual([
    ["19", "9f2c", "blocked", "cancel,end"],
    ["20", "9f2c", "subscribed", "end"],
    ["21", "9f2c", "running", "end"],
  ]);
});
