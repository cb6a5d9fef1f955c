import { expect, it } from "vitest";
import { judgeExit } from "../../../../main/monitor/problems/events/judge-exit";

const atSecond = (second) => 1_800_000_000_000 + second * 1_000;
const line = (second, text, mark) => ({ at: atSecond(second), text, mark });
const manager = (second, text) => line(second, `systemd[1]: db.service: ${text}`);
/** The process started at 0 s, was last seen at 100 s, and was missed at 105 s. */
const times = { startedAtMs: atSecond(0), runningAtMs: atSecond(100), noticedAtMs: atSecond(105) };
const ownStart = [line(-3, "stop", "stop-request"), line(0, "start", "start"), line(1, "ready", "ready")];
const nextStart = [line(103, "start", "start"), line(104, "ready", "ready")];
const stop = line(101, "stop", "stop-request");
const kill = manager(102, "Main process exited, code=killed, status=9/KILL");
const requestedKill = manager(101.5, "Sent signal SIGKILL to main process 104 (mariadbd) on client request.");

function judge(lines, { sign = "restarted", before = ownStart, exit = {}, ...evidence } = {}) {
  return judgeExit(
    { member: "m", sign, kind: "pending", wasLeader: false, ...times, ...exit },
    {
      ...{ lines: [...before, ...lines], crashPattern: /got signal/, logsStopRequests: true },
      ...{ processExit: undefined, unit: null, unitLines: [], hasHostRebooted: false, ...evidence },
    },
  );
}

it.each([
  ["a request to stop", [stop, ...nextStart], {}, "orderly"],
  ["a slow shutdown that ends in a kill", [stop, kill], {}, "orderly"],
  ["a slow shutdown that an operator ends", [stop, requestedKill, kill], {}, "orderly"],
  [
    "a kill, and a request to stop before its exit",
    [requestedKill, line(101.6, "systemd[1]: Stopping db.service..."), kill],
    {},
    "killed",
  ],
  ["a kill", [kill, ...nextStart], {}, "killed"],
  [
    "a kill for memory",
    [manager(101, "A process of this unit has been killed by the OOM killer."), kill],
    {},
    "out-of-memory",
  ],
  ["a crash, and then a restart by hand", [line(100.5, "got signal 11"), stop], {}, "crashed"],
  ["a start without a request to stop", nextStart, {}, "crashed"],
  ["such a start after a boot", nextStart, { hasHostRebooted: true }, "host-crashed"],
  ["such a start in a new log file", nextStart, { before: [] }, "unknown"],
  ["such a start of an engine that logs no stops", nextStart, { logsStopRequests: false }, "unknown"],
  ["only the shutdown of the process before it", [], { sign: "stopped" }, "unknown"],
  ["a unit that was asked to stop", [], { sign: "stopped", unit: { reason: "asked" } }, "orderly"],
  [
    "a unit that was asked to stop before a boot",
    [],
    { sign: "stopped", unit: { reason: "asked" }, hasHostRebooted: true },
    "unknown",
  ],
  ["a unit that has failed", [], { unit: { reason: "crashed" } }, "crashed"],
  ["a unit that systemd keeps down", [], { unit: { reason: "kept-down" } }, "crashed"],
  ["a unit that systemd has restarted", [], { unit: { wasRestartedAfterExit: true } }, "crashed"],
  ["a kill that only the unit shows", [], { processExit: "killed" }, "killed"],
  ["a kill for memory that only the unit shows", [], { processExit: "out-of-memory" }, "out-of-memory"],
  ["a request to stop without a time", [{ ...stop, at: null }], { sign: "stopped", before: [] }, "unknown"],
  ["a request to stop of long ago", [line(-900, "stop", "stop-request")], { sign: "stopped", before: [] }, "unknown"],
  [
    "the crash of a server that was never seen",
    [line(50, "got signal 11")],
    { exit: { runningAtMs: null } },
    "crashed",
  ],
  ["a counter that an administrator has reset", [], { sign: "reset" }, "unknown"],
  ["a counter that fell with a crash", [line(102, "got signal 11")], { sign: "reset" }, "crashed"],
])("judges %s", (_what, lines, evidence, kind) => expect(judge(lines, evidence)).toBe(kind));

const signal = (second) => line(second, "got signal 11");
const stopAt = (second) => line(second, "stop", "stop-request");
const neverSeen = { sign: "stopped", exit: { runningAtMs: null } };

it.each([
  ["a clean exit", [manager(102, "Deactivated successfully.")], {}, "orderly"],
  ["a client's text that reads like one", [line(102, "Deactivated successfully.")], { sign: "stopped" }, "unknown"],
  ["a shutdown before a boot", [stop, ...nextStart], { hasHostRebooted: true }, "orderly"],
  ["a shutdown that timed out", [], { processExit: "timed-out" }, "orderly"],
  ["a crash that the unit puts down to memory", [signal(102)], { processExit: "out-of-memory" }, "out-of-memory"],
  ["a crash that the unit puts down to a kill", [signal(102)], { sign: "stopped", processExit: "killed" }, "killed"],
  ["a crash whose successor was killed", [signal(102)], { processExit: "killed" }, "crashed"],
  ["a crash that has left the server stopped", [signal(102)], { sign: "stopped" }, "crashed"],
  ["a fallen counter under a unit that once failed", [], { sign: "reset", unit: { reason: "crashed" } }, "unknown"],
  ["a fallen counter long after a crash", [signal(50)], { sign: "reset" }, "unknown"],
  ["a fallen counter beside a start", nextStart, { sign: "reset" }, "unknown"],
  ["a start that has not finished", [nextStart[0]], {}, "unknown"],
  ["a server that is ready without a start", [nextStart[1]], {}, "unknown"],
  ["a start in a new log, beside an older journal", nextStart, { before: [manager(50, "Reloaded")] }, "unknown"],
])("judges %s", (_what, lines, evidence, kind) => expect(judge(lines, evidence)).toBe(kind));

it.each([
  ["the unit's start", [stopAt(-3), line(0, "systemd[1]: Started db.service.")], {}, "unknown"],
  ["a server's own words, which are no start", [stopAt(90), line(91, "Starting a checkpoint")], {}, "orderly"],
  ["the last start, if the server was never seen", [signal(-9), ...ownStart], neverSeen, "unknown"],
  ["that start, and not a later one", [...ownStart, stopAt(50), line(110, "start", "start")], neverSeen, "orderly"],
  ["that start, however long ago", [line(-9_000, "start", "start"), stopAt(-8_000)], neverSeen, "orderly"],
  [
    "a start just before the last poll",
    [stopAt(98), line(99.5, "start", "start")],
    { exit: { startedAtMs: atSecond(99) } },
    "unknown",
  ],
  ["its own start, and not its successor's", [...ownStart, stopAt(99), line(99.5, "start", "start")], {}, "orderly"],
  [
    "its readiness after a slow recovery",
    [line(0, "start", "start"), signal(1), line(50, "ready", "ready")],
    {},
    "unknown",
  ],
])("reads the log from %s", (_what, before, evidence, kind) => {
  expect(judge([], { sign: "stopped", before, ...evidence })).toBe(kind);
});

const started = (second) => line(second, "systemd[1]: Started db.service.");
const own = (second) => line(second, "db[7]: a notice");

it.each([
  ["the unit started again without having stopped", [started(1), started(103)], "host-crashed"],
  ["only the server's own lines precede that start", [own(90), own(101), started(103)], "host-crashed"],
  ["the unit was stopped", [started(1), line(101, "systemd[1]: Stopping db.service..."), started(103)], "orderly"],
  ["the journal did not survive", [started(103)], "unknown"],
  ["only the new run's lines were read", [own(102), started(103)], "unknown"],
  ["the process was started by hand", [started(-500), started(103)], "unknown"],
  ["the login cannot read systemd's lines", [own(90), own(103)], "unknown"],
])("judges a boot by the journal if %s", (_what, unitLines, kind) => {
  const evidence = { before: [], unitLines, logsStopRequests: false, hasHostRebooted: true };
  expect(judge(unitLines, evidence)).toBe(kind);
});
