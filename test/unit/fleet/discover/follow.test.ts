import { describe, expect, it } from "vitest";
import { followServer } from "../../../../main/fleet/discover/follow/compare-settings";
import { findDueHost, markCompared, updateSeenServers } from "../../../../main/fleet/discover/follow/restarts";
import { mergeDiscovery } from "../../../../main/fleet/discover/merge";
import { listContradictionBlockers } from "../../../../main/engines/api/contradicted-settings";
import { serializeServiceControl } from "../../../../main/engines/shared/control/service-control";
import { applySettingsChange } from "../../../../main/fleet/inventory/member-settings";

const unit = (name) => serializeServiceControl({ kind: "systemd", unit: `${name}.service` });
const byHand = serializeServiceControl({ kind: "plain", argv: ["postgres"], workingDirectory: "/" });
const old = { port: 5432, dataDirectory: "/15", binDirectory: "/bin/15", control: unit("pg15") };
const upgraded = { port: 5432, dataDirectory: "/17", binDirectory: "/bin/17", control: unit("pg17") };
const member = (settings, more = {}) => ({ member: "p1", node: "p1", settings, ...more });
const clusterOf = (one) => ({ name: "my orders", engine: "postgresql", nodes: [], members: [one] });

describe("a server that runs with other settings", () => {
  it("is followed", () => {
    expect(followServer(member(old), member(upgraded), true)).toEqual(member(upgraded));
    expect(followServer(member({ ...old, control: byHand }), member(old), true)).toEqual(member(old));
  });

  it("is not followed after an incomplete discovery, which contradicts only if the server has moved", () => {
    const { port: _port, ...contradicted } = upgraded;
    expect(followServer(member(old), member(upgraded), false)).toEqual(member(old, { contradicted }));
    expect(followServer(member(old), member({ ...old, binDirectory: "/guess" }), false)).toEqual(member(old));
  });

  it("keeps its login", () => {
    const saved = member({ ...old, user: "monitor" });
    expect(followServer(saved, member({ ...old, user: "postgres" }), true)).toEqual(saved);
  });

  it("is not followed out of its unit, and is cleared by its return", () => {
    const outside = followServer(member(old), member({ ...old, control: byHand }), true);
    expect(outside).toEqual(member(old, { contradicted: { control: byHand } }));
    expect(followServer(outside, member(old), true)).toEqual(member(old));
  });

  it("keeps an entered value, which is in doubt only once the server's own has changed", () => {
    const entered = member({ ...old, dataDirectory: "/link" }, { found: { dataDirectory: "/15" } });
    expect(followServer(entered, member(old), true)).toEqual(entered);
    const doubted = followServer(followServer(entered, member(upgraded), true), member(upgraded), true);
    expect(doubted).toMatchObject({ settings: { dataDirectory: "/link" }, contradicted: { dataDirectory: "/17" } });
    expect(listContradictionBlockers(clusterOf(doubted))).toMatchObject([
      { facts: { settingsArguments: "settings 'my orders' p1 --as-found dataDirectory" } },
    ]);
    const fields = { dataDirectory: { kind: "text", default: "" } };
    const { cluster } = applySettingsChange(fields, clusterOf(doubted), ["p1"], { dataDirectory: null });
    expect(cluster.members).toEqual([member(upgraded)]);
  });

  it("gets its last values from a discovery, even if it has stopped since", () => {
    const doubted = followServer(member(old), member(upgraded), false);
    expect(mergeDiscovery(clusterOf(doubted), []).cluster.members).toEqual([member(upgraded)]);
  });
});

/** Returns the seconds at which the host is discovered. A poll is its second, the server's state and its start time. */
function listChecks(polls, addedAtSeconds = 0) {
  let seen = new Map();
  return polls.flatMap(([seconds, state, startSeconds, processAgeMs = null]) => {
    const start = { name: "start", figure: { state: "known", unit: "instant", value: startSeconds * 1_000 } };
    const role = { state: state === "unread" ? "missing" : "known", value: state };
    const assessment = {
      takenAt: seconds * 1_000,
      traits: { start: ["describes-server"] },
      nodes: [{ node: "p1", reachability: { state: "reachable" } }],
      members: [
        { member: "p1", node: "p1", role, roleTraits: [state], figures: startSeconds === undefined ? [] : [start] },
      ],
    };
    seen = updateSeenServers(seen, assessment, {
      findComparedAtMs: () => addedAtSeconds * 1_000,
      findProcessAgeMs: () => processAgeMs,
    });
    if (findDueHost(seen, assessment) === undefined) return [];
    seen = markCompared(seen, ["p1"], assessment.takenAt);
    return [seconds];
  });
}

describe("a host is discovered", () => {
  const steady = (startSeconds, ...times) => times.map((seconds) => [seconds, "running", startSeconds]);

  it("never while its server keeps running, also through a poll that failed", () => {
    expect(listChecks([...steady(5, 100, 200), [210, "unread"], ...steady(5, 220, 300)], 50)).toEqual([]);
  });

  it("once after a restart, even between two polls or while nothing polled", () => {
    expect(listChecks([...steady(5, 100), ...steady(20, 105, 110, 120, 200)], 50)).toEqual([120]);
    expect(listChecks(steady(80, 100, 120, 200), 50)).toEqual([120]);
    expect(
      listChecks([
        [100, "running"],
        [105, "unread"],
        [110, "running"],
        [125, "running"],
        [200, "running"],
      ]),
    ).toEqual([125]);
  });

  it("after a restart that only the age of the process shows", () => {
    const poll = (seconds, ageSeconds) => [seconds, "running", undefined, ageSeconds * 1_000];
    expect(listChecks([poll(100, 90), poll(105, 2), poll(120, 17), poll(200, 97)], 50)).toEqual([120]);
  });

  it.each(["stopped", "unread"])("with growing pauses while its server is %s", (state) => {
    expect(listChecks([0, 20, 30, 100, 150, 700, 750].map((seconds) => [seconds, state]))).toEqual([30, 150, 750]);
  });
});
