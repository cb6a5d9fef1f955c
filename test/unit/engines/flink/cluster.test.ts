import { describe, expect, it } from "vitest";
import { selectExitCauseLines } from "../../../../contract/logic/exit-cause";
import { getDismissalCode, getFindingCause } from "../../../../contract/logic/findings";
import { catalogues } from "../../../../main/catalogue";
import { flink } from "../../../../main/engines/flink";
import { isOwnJobManager } from "../../../../main/engines/flink/model/identity";
import { listClusterDependencies, listHostAliases } from "../../../../main/fleet/inventory/dependencies";
import { replayCase } from "../../../../tools/record/case";
import { assessMembers, assessCase } from "../../../../tools/record/evaluate-case";
import { assessAltered, listOfferedActions } from "../../../support/altered";

const list = ({ findings }) => findings.map(({ level, code }) => `${level} ${code.replace(/^.*\//, "")}`).sort();
const listRoles = ({ members }) =>
  members.map(({ role }) => (role.state === "known" ? role.value.replace(/^.*\./, "") : "unknown"));

/** Assesses a recording after replacing text in the responses of one probe. */
function assessWith(name, probe, from, to, member = "") {
  let count = 0;
  const assessment = assessAltered("flink", name, (raw, asked, who) => {
    const changed = asked === probe && (member === "" || who === member) ? raw.replace(from, to) : raw;
    count += Number(changed !== raw);
    return changed;
  });
  expect(count).toBeGreaterThan(0);
  return assessment;
}

describe("the leader", () => {
  it("is not a restarted JobManager on the host that ZooKeeper still names", () => {
    const seen = assessWith(
      "healthy",
      "configuration",
      /(?<="jobmanager.rpc.port","value":")\d+/,
      "1",
      "f1:jobmanager",
    );
    expect(list(seen)).toEqual(["critical NoLeader"]);
  });

  it("is unknown, with ZooKeeper's error, if the znode may not be read", () => {
    const seen = assessWith("healthy", "election", /\{"error":0.*/, '{"error":-102,"data":""}');
    expect(seen.findings).toMatchObject([{ code: "flink/LeaderUnknown", reason: { code: "flink/znode-closed" } }]);
    expect(listRoles(seen).slice(0, 2)).toEqual(["unknown", "unknown"]);
  });

  it("gives VersionsDiffer if the standby runs another version", () => {
    expect(list(assessWith("healthy", "answer", "1.20.5", "1.19.1", "f2:jobmanager"))).toEqual([
      "watch VersionsDiffer",
    ]);
  });

  it("gives NoHighAvailability if it is configured without an election", () => {
    expect(list(assessWith("healthy", "configuration", '"zookeeper"', '"NONE"'))).toEqual(["watch NoHighAvailability"]);
  });
});

it("is never green if one of the leader's responses cannot be parsed", () => {
  expect(list(assessWith("healthy", "report", '{"taskmanagers":', '{"other":'))).toEqual(["unknown ClusterPartlyRead"]);
  expect(list(assessWith("healthy", "configuration", '[{"key"', '[{"other"', "f2:jobmanager"))).toEqual([
    "unknown MemberPartlyRead",
  ]);
});

describe("TaskManagers", () => {
  it("give NoTaskManagers and TaskManagerNotRegistered if the leader lists none of the running ones", () => {
    const seen = assessWith("healthy", "report", /\{"taskmanagers":.*/, '{"taskmanagers":[]}');
    expect(
      list(seen)
        .map((finding) => finding.split(" ")[1])
        .sort(),
    ).toEqual(["NoTaskManagers", "TaskManagerNotRegistered", "TaskManagerNotRegistered"]);
  });

  /** Moves the second TaskManager to the first one's host, in the inventory and optionally in the leader's list. */
  function assessTwins(isListed) {
    return flink.open((engine) => {
      const members = replayCase(engine, "healthy", (raw, probe) =>
        probe === "report" && isListed ? raw.replaceAll("flink@f3:", "flink@f2:") : raw,
      );
      const first = members.find(({ memberConfig }) => memberConfig.member === "f2:taskmanager");
      const twin = { ...first, memberConfig: { ...first.memberConfig, member: "f2:taskmanager-2" } };
      return assessMembers(engine, "healthy", [...members.slice(0, 3), twin]);
    });
  }

  it("that share a host are registered if the leader lists as many as run there", () => {
    const seen = assessTwins(true);
    expect([list(seen), listRoles(seen).slice(2)]).toEqual([[], ["registered", "registered"]]);
  });

  it("that share a host are all suspected if the leader lists fewer", () => {
    const seen = assessTwins(false);
    expect(
      seen.findings.filter(({ code }) => code === "flink/TaskManagerNotRegistered").map(({ facts }) => facts.certainty),
    ).toEqual(["shared", "shared"]);
    expect(listRoles(seen).slice(2)).toEqual(["running", "running"]);
  });
});

describe("on YARN", () => {
  const name = "healthy-on-yarn";
  const addApplication = (changes) => (body) => {
    const [application] = JSON.parse(body).apps.app;
    return JSON.stringify({
      apps: {
        app: [
          application,
          { ...application, id: "application_9_9", startedTime: application.startedTime + 1, ...changes },
        ],
      },
    });
  };

  it("a second copy gives DuplicateApplications, but an application of another name or user does not", () => {
    const assess = (changes) => list(assessWith(name, "applications", /\{"apps".*/, addApplication(changes)));
    expect([{}, { name: "other" }, { user: "other" }].map(assess)).toEqual([
      ["degraded DuplicateApplications"],
      [],
      [],
    ]);
  });

  it("a leader with another address gives SharedClusterId", () => {
    expect(list(assessWith(name, "report", /(?<="jobmanager.rpc.port","value":")\d+/, "1"))).toEqual([
      "critical SharedClusterId",
    ]);
  });

  it("a single attempt gives TooFewAttempts", () => {
    expect(list(assessWith(name, "report", /(?<="yarn.application-attempts","value":")\d+/, "1"))).toEqual([
      "watch TooFewAttempts",
    ]);
  });

  it.each([
    ["FINISHED", "SUCCEEDED", ["watch ApplicationEnded"]],
    ["FINISHED", "KILLED", ["watch ApplicationEnded", "watch JobCanceled"]],
    ["FAILED", "FAILED", ["critical ApplicationEnded", "critical JobFailed"]],
  ])("an application in the state %s with the status %s gives %j", (state, status, expected) => {
    const seen = assessWith(
      "application-killed",
      "applications",
      '"state":"KILLED","finalStatus":"KILLED"',
      `"state":"${state}","finalStatus":"${status}"`,
    );
    expect(list(seen)).toEqual(expected);
  });
});

describe("another cluster's JobManager on a member's port", () => {
  it("is recognised by its cluster ID, and its jobs are neither shown nor offered", () => {
    const seen = assessWith("healthy", "configuration", '"/lab"', '"/other"', "f1:jobmanager");
    expect(list(seen)).toEqual(["unknown JobsNotRead", "unknown MemberNotRead"]);
    expect(seen.findings.map(({ reason }) => reason.code)).toEqual(Array(2).fill("flink/other-cluster"));
    expect(listOfferedActions(seen).filter((action) => action.includes("count"))).toEqual([]);
  });

  it("is recognised by its RPC port if there is no high availability", () => {
    const answered = { electionPath: "", rpcAddress: { host: "a1", port: 6124 } };
    const isOwn = (rpcPort) => isOwnJobManager({ highAvailability: "none", electionPath: "", rpcPort }, answered);
    expect([6123, 6124, 0].map(isOwn)).toEqual([false, true, true]);
  });
});

describe("a finding about a failure", () => {
  const findCause = (finding) => getFindingCause(finding, (code) => code in catalogues.en);

  it.each([
    ["job-failed", "JobFailed"],
    ["restart-loop", "RestartLoop"],
    ["application-killed", "ApplicationEnded"],
  ])("in the case %s gives the error behind %s, unless there is none", (name, code) => {
    const finding = assessAltered("flink", name, (raw) => raw).findings.find((one) => one.code === `flink/${code}`);
    expect(findCause(finding)).toMatchObject({
      code: `flink/${code}.cause`,
      facts: { error: expect.stringMatching(/\w/) },
    });
    expect(findCause({ ...finding, facts: { ...finding.facts, error: "" } })).toBeNull();
  });

  it("of a YARN application is dismissed together with its jobs, and the cluster stays at watch", () => {
    const assess = (dismissedJobs) =>
      flink.open((engine) => {
        const members = replayCase(engine, "application-killed").map((one) => ({
          ...one,
          memberConfig: { ...one.memberConfig, settings: { ...one.memberConfig.settings, dismissedJobs } },
        }));
        return assessMembers(engine, "application-killed", members);
      });
    const after = assess(getDismissalCode(assess("").findings.find(({ code }) => code === "flink/ApplicationEnded")));
    expect([list(after), after.findings.map(getDismissalCode)]).toEqual([["watch ApplicationEnded"], [null]]);
  });
});

it("does not blame a failed job for the exit of a JobManager, unless that is the job's own JobManager", () => {
  const patterns = flink.open(({ health }) => health.logs.patterns);
  const selectCauses = (...texts) =>
    selectExitCauseLines(
      texts.map((text) => ({ at: 0, text, explanation: patterns.find(({ pattern }) => pattern.test(text)) ?? null })),
    ).map(({ text }) => text);
  const failure = [
    "2026-12-27 00:35:38,120 INFO  org.apache.flink.runtime.executiongraph.ExecutionGraph [] - Job orders (5f1c) switched from state FAILING to FAILED.",
    "Caused by: java.io.IOException: broken",
  ];
  const exit =
    "2026-12-27 00:35:39,004 INFO  org.apache.flink.runtime.entrypoint.ClusterEntrypoint [] - Shutting StandaloneApplicationClusterEntryPoint down with application status FAILED. Diagnostics null.";
  const error = [
    "2026-12-27 00:35:40,000 ERROR org.apache.flink.Other [] - Could not start.",
    "Caused by: java.lang.Error",
  ];
  expect([selectCauses(...failure), selectCauses(...failure, exit), selectCauses(...failure, ...error)]).toEqual([
    [],
    [exit],
    error,
  ]);
});

it("says that a job which was resubmitted by a checkpoint's path started from a checkpoint", () => {
  const { tables } = assessAltered("flink", "after-resubmission", (raw) => raw).consistency;
  expect(tables[0].rows[0].cells.map(({ value }) => value)).toContain("flink/start.checkpoint");
});

it("links a cluster to its ZooKeeper, to YARN and to HDFS, also by nameservice", () => {
  const describeCluster = (engine, settings) => ({
    engine,
    nodes: [],
    members: [{ member: "m", node: "rm1", settings }],
  });
  const settings = {
    kind: "application",
    highAvailability: "zookeeper",
    zooKeepers: "z1:2181,z2",
    storage: "hdfs://ns1,s3://bucket",
  };
  expect(listClusterDependencies(describeCluster("flink", settings))).toEqual([
    { engine: "zookeeper", hosts: ["z1", "z2"] },
    { engine: "hdfs", hosts: ["ns1"] },
    { engine: "yarn", hosts: ["rm1"] },
  ]);
  expect(listClusterDependencies(describeCluster("flink", { kind: "jobmanager", storage: "file://" }))).toEqual([]);
  expect(listHostAliases(describeCluster("hdfs", { nameservice: "ns1" }))).toEqual(["ns1"]);
});

it("reports a job that the adaptive scheduler has fitted into too few slots", () => {
  const assess = (scheduler: string) =>
    flink.open((engine) =>
      assessCase(engine, "healthy", (raw) =>
        raw
          .replace('[{"key"', `[{"key":"jobmanager.scheduler","value":"${scheduler}"},{"key"`)
          .replace('"job-parallelism":2', '"job-parallelism":8')
          .replaceAll('"freeSlots":1', '"freeSlots":0'),
      ),
    );
  expect(["Adaptive", "Default"].map((name) => list(assess(name)).includes("watch JobScaledDown"))).toEqual([
    true,
    false,
  ]);
});

it("reports the jobs that ran when a YARN session was shut down", () => {
  const seen = flink.open((engine) => {
    const members = replayCase(engine, "application-killed", (raw) =>
      raw.replace('"KILLED","finalStatus":"KILLED"', '"FINISHED","finalStatus":"SUCCEEDED"'),
    );
    const asSession = ({ memberConfig, ...one }) => ({
      ...one,
      memberConfig: { ...memberConfig, settings: { ...memberConfig.settings, mode: "session" } },
    });
    return assessMembers(engine, "application-killed", members.map(asSession));
  });
  expect(list(seen)).toContain("critical JobVanished");
});
