import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { hdfs } from "../../../../main/engines/hdfs";
import { createFencingConfigProbe } from "../../../../main/engines/hdfs/reading/fencing";
import { hdfsSettings } from "../../../../main/engines/hdfs/settings";
import { buildMemberConfig } from "../../../../main/fleet/inventory/gather";
import { readCase } from "../../../../tools/record/case";
import { assessCase } from "../../../../tools/record/evaluate-case";

/**
 * Runs the probe's script on these two files in a shell that cannot start programs. Returns the output and the parsed
 * result.
 */
function read(hdfsSite: string, coreSite = "") {
  const folder = mkdtempSync(join(tmpdir(), "hdfs-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "hdfs-site.xml"), `<configuration>${hdfsSite}</configuration>`);
  writeFileSync(join(folder, "core-site.xml"), `<configuration>${coreSite}</configuration>`);
  const { member } = readCase("hdfs", "healthy").members.find((one) => one.member.member === "h1:namenode")!;
  const settings = { ...member.settings, configurationDirectory: folder };
  const { ask, parse } = createFencingConfigProbe(
    buildMemberConfig({ settings: hdfsSettings }, { ...member, settings }),
  );
  const text = execFileSync("/bin/sh", ["-c", ask.kind === "read" ? ask.script : ""], {
    encoding: "utf8",
    env: { PATH: folder },
  });
  return { text, ...parse(text) };
}

const property = (name: string, value: string): string =>
  `<property>\n<name>${name}</name><value>${value}</value></property> `;
const methods = (value: string): string => property("dfs.ha.fencing.methods", value);

it("does not send a fencing command's arguments from the host, because they may contain passwords", () => {
  const reported = read(
    methods("sshfence\nshell(/sbin/fence_ipmilan -l admin -p hunter2 $(cat /x) )\nshell(/bin/true)") +
      property("dfs.ha.automatic-failover.enabled", "true"),
  );
  expect(reported.text).not.toMatch(/hunter2|admin/);
  expect(reported).toMatchObject({
    isAutomatic: true,
    methods: ["sshfence", "shell(/sbin/fence_ipmilan ...)", "shell(/bin/true)"],
  });
  expect(read(methods("shell(/sbin/fence -p hunter2)")).methods).toEqual(["shell(/sbin/fence ...)"]);
});

it("falls back to core-site.xml for fencing, and sends none of its other settings from the host", () => {
  const secret = property("fs.s3a.secret.key", "hunter2");
  const core = `${secret}${methods("sshfence\nshell(/sbin/fence -p hunter2)")}${secret}<!-- hunter2\n${methods("old")} -->${property("dfs.namenode.handler.count", "64")}`;
  const reported = read("", core);
  expect(reported.text).not.toContain("hunter2");
  expect(reported).toMatchObject({ methods: ["sshfence", "shell(/sbin/fence ...)"], handlers: 64 });
  expect(read(methods("sshfence"), core).methods).toEqual(["sshfence"]);
});

const unlisted = (from: string | RegExp, to: string) =>
  hdfs.open((opened) =>
    assessCase(opened, "fencing-key-not-listed", (raw, probe) => (probe === "fencing" ? raw.replace(from, to) : raw)),
  );

it("expects no failover if sshfence is the only method and the other host does not authorize its key", () => {
  const { findings, tolerances } = unlisted("\nshell(/bin/true)", "");
  expect(findings).toMatchObject([
    { code: "hdfs/FencingKeyNotListed", level: "degraded" },
    // In the opposite direction, the key is authorized.
    { code: "hdfs/FencingNeedsHost", level: "watch" },
  ]);
  expect(tolerances[0]?.tolerates).toBe(0);
});

it.each([
  ["sshd gets its keys from a command", /^/, "source command\n"],
  ["sshd reads keys from another file", /^/, "source /etc/ssh/keys/%u\n"],
  ["the SSH user cannot read the home directory", "home seen\n", ""],
  ["there is no .pub file", /^public .*\n/m, ""],
  ["it logs in as another user", "sshfence", "sshfence(root:22)"],
])("reports it as unknown whether the key is accepted if %s", (_, from, to) => {
  const { findings, members } = unlisted(from, to);
  const figures = members.find(({ member }) => member === "h2:namenode")?.figures;
  expect(findings).toEqual([]);
  expect(figures?.find(({ name }) => name === "hdfs/figure.fencingKey")?.figure.state).toBe("missing");
});
