import { describe, expect, it } from "vitest";
import { z } from "zod";
import { ipcEvents, ipcRequests } from "../../../../contract/ipc/channels";
import { findCommandPassword } from "../../../../contract/logic/command-passwords";
import { customCommandFields } from "../../../../contract/logic/custom-commands";
import { redact } from "../../../../contract/logic/redact";
import { restrictRun } from "../../../../contract/logic/restrict-runs";
import { planSchema, runRecordSchema } from "../../../../contract/model/recovery";
import { replyFilters, restrictReply } from "../../../../main/app/attach/restrict-reply";
import { findRoleRefusal } from "../../../../main/app/attach/roles";
import { engines } from "../../../../tools/setup/all-engines";
import { applySettingsChange } from "../../../../main/fleet/inventory/member-settings";
import { createSharedHandlerFunctions } from "../../../../main/fleet/inventory/request-helpers";
import { describeRunFailure } from "../../../../main/recovery/runner/describe-run";
import { createRunRecord } from "../../../../main/recovery/runner/journal/run-record";
import { quoteShellArgs } from "../../../../main/remote/ssh/quote";
import { createFakeClock } from "../../../support/fake-clock";

const command = `power-off --login 'ad"min' MARKER`;
const withCommand = (fenceCommand) => ({
  ...{ clusterId: "c", name: "c", engine: "postgresql" },
  members: [{ member: "a", node: "a", settings: { fenceCommand } }],
});

describe("a password in a command", () => {
  it.each([
    "ipmitool -I lanplus -H bmc -U admin -P s3cret chassis power off",
    "sudo /usr/bin/ipmitool -Ps3cret power off",
    "fence_ipmilan -a bmc -l admin -p s3cret -o off",
    "power-off --password s3cret",
    "mysql --password=s3cret -e 'select 1'",
    "aliyun ecs StopInstance --access-key-secret s3cret",
    "curl -sku admin:s3cret https://bmc/reset",
    "curl --user 'admin:s3 cret' https://bmc/reset",
    "mysql -uroot -ps3cret -e 'select 1'",
    "sshpass -p s3cret ssh bmc poweroff",
    "SSHPASS=s3cret sshpass -e ssh bmc poweroff",
    "MYSQL_PWD=s3cret mysqladmin shutdown",
    `ssh gateway "ipmitool -U admin -P s3cret power off"`,
    "ipmitool -P '$ecret' power off",
    "true && racadm -r bmc -u root -p s3cret serveraction powerdown",
    "apt-get update\netcdctl --user root:s3cret defrag",
  ])("is recognised in %s", (line) => {
    expect(findCommandPassword(line)?.code).toMatch(/^control\/command-has-password/);
    expect(JSON.stringify(findCommandPassword(line))).not.toContain("cret");
  });

  it.each([
    "ipmitool -p 623 -H bmc -U admin -f /etc/evenkeel/password chassis power off",
    'ipmitool -P "$(cat /etc/bmc)" power off',
    "fence_ipmilan -a bmc --password-script /etc/bmc.sh -o off",
    "sshpass -f /etc/bmc ssh -p 2222 bmc poweroff",
    "mysql --defaults-extra-file=/root/.my.cnf -P3306 -e 'select 1'",
    "mysqladmin shutdown; mkdir -pv /run/mysqld",
    "systemctl stop mysql && cp -pr /etc/mysql /root",
    "sudo -u mysql cp -pr /etc/mysql /tmp",
    "curl --netrc-file /etc/bmc -u admin https://bmc:443/reset",
    "psql --no-password postgres",
    'REDISCLI_AUTH="$(cat /etc/evenkeel/password)" redis-cli shutdown',
  ])("is not suspected in %s", (line) => {
    expect([findCommandPassword(line), redact(line)]).toEqual([null, line]);
  });

  it.each(['mysql --password="$(cat /etc/db)"', "mysql --password= lab", "backup --password-file=/etc/db"])(
    "is not refused in %s",
    (line) => expect(findCommandPassword(line)).toBeNull(),
  );

  it("is refused in a new setting with the program's way to name a file, but stays if it is stored", () => {
    const fields = { fenceCommand: { kind: "text", default: "" } };
    const fenceCommand = "ipmitool -P s3cret power off";
    const save = (stored) => applySettingsChange(fields, withCommand(stored), ["a"], { fenceCommand });
    expect(() => save("")).toThrow("ipmitool -f ");
    expect(save(fenceCommand).changes).toEqual([]);
  });
});

describe("a custom command", () => {
  const makeStep = (shown) => ({
    ...{ title: { code: "postgresql/step.stop", facts: {} }, node: "a", reachedAs: "a", runsAs: "root", shown },
    ...{ deadlineMs: 1, preconditions: [], postconditions: [], changes: false },
    undo: { kind: "needless", reason: { code: "recovery/command-stays", facts: {} } },
  });
  const plan = planSchema.parse({
    ...{ planId: "p", clusterId: "c", action: "a", target: "a", risk: "R2", undoes: null, fingerprint: "f" },
    ...{ assumptions: [], goal: [], warnings: [], confirmation: { kind: "click" }, madeAt: 0, expiresAt: 1 },
    steps: [makeStep(quoteShellArgs(["su", "-c", quoteShellArgs(["sh", "-ec", command])])), makeStep("pg_ctl promote")],
  });
  const approved = createRunRecord(
    { clock: createFakeClock(), operator: "ann" },
    { plan, cluster: withCommand(command) },
    "r",
    { reason: "" },
  );
  const reason = { code: "probe/exit-code", facts: { node: "a", code: 1, said: "bad login MARKER" } };
  const run = {
    ...approved,
    verdict: reason,
    steps: approved.steps.with(0, { ...approved.steps[0], state: "broken", reason, output: "bad login MARKER" }),
  };
  const read = (role, name, value, cluster = withCommand(command), runs = []) =>
    restrictReply(role, name, { ok: true, value }, { listClusters: () => [cluster], listRuns: () => runs }).value;

  it("is shown in runs to administrators only, also after the setting has changed", () => {
    const listCommands = (role) => {
      const [shown] = read(role, "recovery:runs", [run], withCommand(""));
      expect(runRecordSchema.safeParse(shown).success).toBe(true);
      expect(JSON.stringify(shown).includes("MARKER")).toBe(role === "admin");
      return shown.steps.map(({ step }) => step.shown);
    };
    expect(["admin", "operate", "view"].map(listCommands)).toEqual([
      plan.steps.map(({ shown }) => shown),
      ["[removed]", "pg_ctl promote"],
      ["[removed]", "[removed]"],
    ]);
  });

  it("is hidden in an operator's plan, whether it comes from a setting or from the journal", () => {
    for (const sources of [[withCommand(command)], [withCommand(""), [run]]])
      expect(read("operate", "recovery:plan", { state: "planned", plan }, ...sources).plan).toEqual({
        ...plan,
        steps: [{ ...plan.steps[0], shown: "[removed]" }, plan.steps[1]],
      });
  });

  it("is assumed in every step of an earlier release's run", () => {
    const old = { ...run, steps: run.steps.map(({ isCustom: _unknown, ...step }) => step) };
    expect(restrictRun(old).steps.map(({ step }) => step.shown)).toEqual(["[removed]", "[removed]"]);
    expect(JSON.stringify(restrictRun(old, { savedCommands: [command] }))).toMatch(/^(?!.*MARKER).*pg_ctl promote/);
  });

  it("is removed from any other text that quotes it", () => {
    const lines = [`sudo: COMMAND=/bin/sh -c ${quoteShellArgs([command])}`, "server started"];
    expect(read("view", "logs:read", { lines })).toEqual({ lines: ["[removed]", "server started"] });
  });

  it("stays out of alerts and of the log of changes", () => {
    const logged = [];
    const { note } = createSharedHandlerFunctions({
      clock: createFakeClock(),
      log: { append: (one) => logged.push(one) },
    });
    note("c", "a", [{ name: "fenceCommand", before: null, after: command }]);
    expect(logged[0].changes).toEqual([{ name: "fenceCommand", before: null, after: "[removed]" }]);
    expect(describeRunFailure(run)).toContainEqual({ ...reason, facts: { ...reason.facts, said: "[removed]" } });
  });

  it("is hidden in the plan that takes a host out, even if it has no arguments", () => {
    const steps = ["/opt/MARKER/stop", "systemctl start db"].map((shown) => ({ shown }));
    const reply = { ok: true, value: { work: { command: "" }, steps: [{ node: "a", steps }] } };
    const sources = { listClusters: () => [withCommand("/opt/MARKER/stop")] };
    const { value } = restrictReply("operate", "patch:plan-take-out", reply, sources);
    expect(value.steps[0].steps).toEqual([{ shown: "[removed]" }, steps[1]]);
  });

  it("needs an administrator when it is given as an option", () => {
    const refuse = (options) => findRoleRefusal({ person: "olga", role: "operate" }, "recovery:plan", { options });
    expect([refuse({ submitCommand: "id" })?.code, refuse({ jar: "a.jar" })]).toEqual(["attach/not-allowed", null]);
  });

  it("is declared for every engine, and filtered in every reply and event that can hold one", () => {
    const fields = engines.flatMap((engine) => [
      ...Object.keys(engine.settings),
      ...engine.open(({ recovery }) => recovery.actions.flatMap(({ textOptions = [] }) => textOptions)),
    ]);
    expect(new Set(fields.filter((name) => name.endsWith("Command")))).toEqual(customCommandFields);
    const holdsStep = (schema) =>
      /"runsAs"|"patchId"|"owes"/.test(JSON.stringify(z.toJSONSchema(schema, { unrepresentable: "any", io: "input" })));
    const requests = Object.keys(ipcRequests).filter((name) => holdsStep(ipcRequests[name].gives));
    expect(requests.toSorted()).toEqual(Object.keys(replyFilters).toSorted());
    expect(Object.keys(ipcEvents).filter((name) => holdsStep(ipcEvents[name]))).toEqual(["run:changed"]);
  });
});
