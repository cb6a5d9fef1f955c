import { expect, it } from "vitest";
import type { Assessment } from "../../../../../contract/model/assessment";
import { postgresql } from "../../../../../main/engines/postgresql/replication";
import { assessRefusing } from "../../../../support/altered";
import { assessCase } from "../../../../../tools/record/evaluate-case";
import { replayCase, type ResponseModifier } from "../../../../../tools/record/case";

/** Assesses a recording whose responses are modified to match situations that administrators have encountered. */
function seen(name: string, alter: ResponseModifier): Assessment {
  return postgresql.open((opened) => assessCase(opened, name, alter));
}
const offered = ({ recoveries }: Assessment): readonly string[] =>
  recoveries.flatMap(({ action, objections, targets }) =>
    objections.length > 0
      ? []
      : targets.filter((one) => one.objections.length === 0).map(({ target }) => `${action} ${target}`),
  );

type Row = Record<string, unknown>;
/** Overrides values in the first row of a response. */
const set = (raw: string, values: Row): string => {
  const [first, ...rest] = JSON.parse(raw) as Row[];
  return JSON.stringify([{ ...first, ...values }, ...rest]);
};

it("reports hanging commits if a connected synchronous standby confirms nothing across two polls", () => {
  const alter: ResponseModifier = (raw, probe, member) => {
    if (member !== "pg-1") return raw;
    if (probe === "state") return set(raw, { synchronous_standby_names: "FIRST 1 (pg-2)", commit_waits: "30" });
    return probe === "replication" ? set(raw, { sync_state: "sync" }) : raw;
  };
  const found = postgresql.open((opened) => {
    const members = replayCase(opened, "healthy", alter);
    const rule = opened.health.rules.find(({ code }) => code === "postgresql/CommitsHang");
    const seenTwice = members.map((one) => ({ ...one, previous: one.readings }));
    return [members, seenTwice].map((polls) =>
      rule?.find(opened.reading.snapshot(polls)).map(({ facts }) => facts["waiting"]),
    );
  });
  expect(found).toEqual([[], [30]]);
});

/** pg-3 follows a running clone of pg-1, which has the same system identifier and timeline but different WAL. */
const ofAClone: ResponseModifier = (raw, probe, member) => {
  if (member === "pg-1" && probe === "replication") return JSON.stringify((JSON.parse(raw) as Row[]).slice(0, 1));
  return member === "pg-3" && probe === "state"
    ? set(raw, {
        sender_host: "10.9.9.9",
        sender_port: "5432",
        primary_connection: "host=10.9.9.9 user=replicator",
        receive_bytes: "550334320",
        replay_bytes: "550334320",
      })
    : raw;
};
it("reports a standby that follows a clone of the primary, and does not switch over to it", () => {
  const found = seen("healthy", ofAClone);
  expect.soft(found.level).not.toBe("ok");
  expect.soft(offered(found)).not.toContain("postgresql/switchover pg-3");
});

it("offers no failover if the stopped upstream server was itself a standby", () => {
  const found = seen("primary-killed", (raw, probe, member) =>
    probe === "liveness" && member === "pg-1" ? raw.replace("stale\n", "stale\nstandby \nslot  'site_b'\n") : raw,
  );
  expect(offered(found).filter((one) => one.startsWith("postgresql/failover"))).toEqual([]);
});

it("does not report a standby that deliberately restores from the archive", () => {
  const found = seen("healthy", (raw, probe, member) =>
    probe === "state" && member === "pg-3"
      ? set(raw, {
          timeline: null,
          receive_bytes: null,
          replay_bytes: "33554432",
          receiver_status: null,
          sender_host: null,
          sender_port: null,
          primary_connection: "",
          has_archive: "t",
          primary_slot_name: "",
        })
      : raw,
  );
  expect(found.level).toBe("ok");
  expect(offered(found).filter((one) => /(rewind|rebuild)/.test(one))).toEqual([]);
});

it("accepts four hours of lag on a standby configured with that delay", () => {
  const found = seen("healthy", (raw, probe, member) => {
    if (probe === "replay" && member === "pg-3") return set(raw, { delay_ms: "14400000", lag_ms: "14390000" });
    if (probe !== "state") return raw;
    if (member === "pg-1") return set(raw, { write_bytes: "9000000000" });
    return set(raw, { receive_bytes: "9000000000", replay_bytes: member === "pg-3" ? "3000000000" : "9000000000" });
  });
  expect(found.level).toBe("ok");
});

it("does not report a write outage if the primary is not in the inventory", () => {
  const found = seen("healthy", (raw, probe, member) =>
    probe === "state" && member === "pg-1"
      ? set(raw, {
          in_recovery: "t",
          write_bytes: null,
          receive_bytes: "50334320",
          replay_bytes: "50334320",
          receiver_status: "streaming",
          sender_host: "10.9.9.9",
          sender_port: "5432",
          primary_connection: "host=10.9.9.9 user=replicator",
        })
      : raw,
  );
  expect(found.level).not.toBe("critical");
});

it("does not report hanging commits for a missing synchronous standby if commits do not wait for one", () => {
  const missing = (more: Row): Assessment =>
    seen("healthy", (raw, probe, member) =>
      probe === "state" && member === "pg-1" ? set(raw, { synchronous_standby_names: "pg-9", ...more }) : raw,
    );
  expect(missing({}).level).toBe("critical");
  expect(missing({ commits_alone: "t" }).level).toBe("ok");
  expect(missing({ commits_alone: "t", commit_waits: "1" }).level).toBe("critical");
});

it("does not predict that losing a server blocks commits if commits do not wait for a standby", () => {
  const summarize = (more: Row): unknown => {
    const { tolerances, ifGone } = seen("healthy", (raw, probe, member) => {
      if (member !== "pg-1") return raw;
      if (probe === "state") return set(raw, { synchronous_standby_names: "2 (pg-2, pg-3)", ...more });
      return probe === "replication" ? raw.replaceAll('"sync_state":"async"', '"sync_state":"sync"') : raw;
    });
    return [
      tolerances.map(({ object }) => object.code).includes("postgresql/tolerance.commits"),
      ifGone.filter(({ outcome }) => outcome.code === "postgresql/gone.commits-wait").map(({ member }) => member),
    ];
  };
  expect(summarize({})).toEqual([true, ["pg-2", "pg-3"]]);
  expect(summarize({ commits_alone: "t" })).toEqual([false, []]);
});

it("does not offer to resume a standby at its recovery target, because it would become a second primary", () => {
  const getResumeAdvice = (target: string | null): unknown =>
    seen("healthy", (raw, probe, member) =>
      probe === "replay" && member === "pg-3" ? set(raw, { paused: "t", target }) : raw,
    ).findings.find(({ code }) => code === "postgresql/ReplayPaused")?.facts["next"];
  expect(getResumeAdvice(null)).toBe("postgresql/replay.resume");
  expect(getResumeAdvice("recovery_target_time")).toBe("postgresql/replay.at-target");
});

it.each([
  ["healthy", "t", "watch postgresql/DelayedStandbyWaits"],
  ["healthy", "f", "degraded postgresql/StandbyNotStreaming"],
  // Its primary_conninfo names no server of the cluster.
  ["standby-not-streaming", "t", "degraded postgresql/StandbyNotStreaming"],
])("in %s, a delayed standby without a WAL receiver whose replay waits (%s) is %s", (name, awaits_delay, wanted) => {
  const changes = {
    replay: { delay_ms: "3600000", awaits_delay },
    state: { receiver_status: null, sender_host: null, sender_port: null },
  };
  const { findings } = seen(name, (raw, probe, member) =>
    member === "pg-3" && probe in changes ? set(raw, changes[probe]) : raw,
  );
  const codes = findings.map(({ level, code }) => `${level} ${code}`);
  expect(codes.filter((one) => /Waits|NotStreaming/.test(one))).toEqual([wanted]);
});

it("reports an outage while the primary refuses connections during crash recovery", () => {
  const noPrimary = (member: string): readonly unknown[] =>
    assessRefusing("postgresql", "healthy", member, "wire/starting-up", "the database system is in recovery mode")
      .findings.filter(({ code }) => code === "postgresql/NoPrimary")
      .map(({ level, facts }) => [level, facts["gone"]]);
  expect(noPrimary("pg-1")).toEqual([["critical", "pg-1"]]);
  expect(noPrimary("pg-2")).toEqual([]);
});

it("suspects no other primary while the primary starts and a standby is stopped", () => {
  const { findings } = assessRefusing("postgresql", "standby-stopped", "pg-1", "wire/starting-up", "starting up");
  expect(findings.find(({ code }) => code === "postgresql/NoPrimary")?.level).toBe("critical");
});
