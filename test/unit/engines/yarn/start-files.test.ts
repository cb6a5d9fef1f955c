import { expect, it } from "vitest";
import { yarn } from "../../../../main/engines/yarn";
import { giveFiles, withAllocations, withQueues } from "../../../support/hadoop-files";
import { observe } from "../safety/rules";
import { fileCases } from "./file-cases";

const [active, standby] = ["y1:resourcemanager", "y2:resourcemanager"];

function observeFiles(own, theirs = {}, action = "restart-daemon", alter?) {
  const outputs = [];
  const alterMembers = giveFiles(yarn, { [standby]: own, [active]: theirs }, outputs);
  const target = action === "failover" ? active : standby;
  const seen = yarn.open((engine) => observe(engine, { recording: "healthy", alter, alterMembers, action, target }));
  expect(outputs.join()).not.toContain("hunter2");
  return { ...seen, causes: seen.assessment.findings.map(({ facts }) => facts.fault ?? facts.shortfall) };
}

it.each(fileCases)("judges %s as Hadoop does", (_what, files, fault) => {
  const { blockers, causes } = observeFiles(files, files);
  expect([blockers[0], causes[0]]).toEqual(Array(2).fill(fault === null ? undefined : `yarn/${fault}`));
});

it("needs a keytab only with Kerberos, and never reads it", () => {
  const site = (mode) => ({
    "yarn-site.xml": { "hadoop.security.authentication": mode, "yarn.resourcemanager.keytab": "DIR/rm.keytab" },
  });
  const cases = [site("simple"), site("kerberos"), { ...site("kerberos"), "rm.keytab": "hunter2" }];
  expect(cases.map((files) => observeFiles(files).blockers)).toEqual([[], ["yarn/file.missing"], []]);
});

it("ignores a queue file that the scheduler does not load", () => {
  const broken = withQueues({ "root.reports.capacity": 60 });
  const stored = { "yarn-site.xml": { "yarn.scheduler.configuration.store.class": "zk" } };
  expect([stored, withAllocations("")].flatMap((files) => observeFiles({ ...broken, ...files }).causes)).toEqual([]);
});

it("does not take a file that is too large for a poll for a truncated one", () => {
  const files = { "capacity-scheduler.xml": `<configuration>${"<a/>".repeat(20_000)}</configuration>` };
  expect(observeFiles(files).causes).toEqual([]);
});

const hosts = (role, text) => ({
  "yarn-site.xml": { [`yarn.resourcemanager.nodes.${role}-path`]: "DIR/hosts" },
  hosts: text,
});
const acl = (users) => withQueues({ "root.reports.acl_submit_applications": users });
const proxy = (names) => ({ "core-site.xml": { "hadoop.proxyuser.hive.hosts": names } });

it.each([
  [acl("ann"), acl("ann,bob"), "differs.setting"],
  [proxy("gate"), proxy("*"), "differs.setting"],
  [hosts("include", "y1 y2"), hosts("include", "y1\ny2\ny3 # new"), "differs.include"],
  [withAllocations(""), withAllocations('<queue name="etl"/>'), "differs.allocations"],
])("reports a difference only in the harmful direction, case %#", (less, more, code) => {
  expect([observeFiles(less, more).causes, observeFiles(more, less).causes]).toEqual([[`yarn/${code}`], []]);
});

it.each([
  [{ "capacity-scheduler.xml": null }, {}, "file.missing"],
  [{}, withAllocations("<queue>"), "file.malformed"],
])("refuses a failover after which a ResourceManager would not work, case %#", (own, theirs, code) => {
  expect(observeFiles(own, theirs, "failover").blockers).toContain(`yarn/${code}`);
});

it("refuses a failover to a standby without its host list only before Hadoop 3.4", () => {
  const [older, newer] = ["3.3.6", "3.4.0"].map((version) =>
    observeFiles(hosts("exclude", null), {}, "failover", (raw) => raw.replaceAll("3.4.3", version)),
  );
  expect(older.blockers).toContain("yarn/file.list-missing");
  expect([newer.blockers, newer.plan.warnings[0].code]).toEqual([[], "yarn/file.list-missing"]);
});

it("refuses a maximum below the capacity on Hadoop 2", () => {
  const files = withQueues({ "root.reports.maximum-capacity": 30 });
  expect(observeFiles(files, files, "failover", (raw) => raw.replaceAll("3.4.3", "2.10.2")).blockers).toContain(
    "yarn/queues.limits",
  );
});

it("restarts a standby while no ResourceManager becomes active", () => {
  const { blockers, assessment } = observeFiles({}, {}, "restart-daemon", (raw) =>
    raw.replace('"State" : "active"', '"State" : "standby"'),
  );
  expect([blockers, assessment.findings[0].code]).toEqual([[], "yarn/NoActiveResourceManager"]);
});
