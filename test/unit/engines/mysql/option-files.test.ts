import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { listOptionFiles } from "../../../../main/engines/mysql/discovery/inspect-process";
import {
  buildOptionScanScript,
  parseBootOptions,
  selectLaunchOptions,
  startsReadOnly,
} from "../../../../main/engines/mysql/reading/option-files";

/** Runs the real script on a directory that stands for a container's root. A value that starts with `->` is a link. */
function scan(files: Record<string, string>, launchOptions = "") {
  const root = mkdtempSync(join(tmpdir(), "evenkeel-options-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "data"));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    if (text.startsWith("->")) symlinkSync(text.slice(2), join(root, path));
    else writeFileSync(join(root, path), text);
  }
  const settings = {
    optionFiles: "/etc/my.cnf:/etc/mysql/my.cnf",
    dataDirectory: "/data",
    launchOptions,
    processName: "mysqld",
  };
  const script = buildOptionScanScript(settings, `'${root}'`);
  // An empty PATH shows that the script starts no program.
  const output = execFileSync("/bin/sh", ["-c", script], { encoding: "utf8", env: { PATH: "/nonexistent" } });
  return { output, ...parseBootOptions(output, settings) };
}

it("tells the groups of named instances from those of programs and versions", () => {
  const hasInstances = (groups: string) =>
    scan({ "/etc/my.cnf": groups.replaceAll(/\S+/g, "[$&]").replaceAll(" ", "\n") }).hasInstanceGroups;
  expect(hasInstances("mysqld mysqld_safe mysqldump mysqld-8.0 mariadb-10.11 mariadb-client server")).toBe(false);
  expect(["mysqld.shop", "mysqld2", "mysqld@b", "mariadbd.a"].map(hasInstances)).not.toContain(false);
});

it("follows includes in order, reads only the server's groups, and prints no secret", () => {
  const found = scan({
    "/etc/my.cnf":
      "[client]\npassword = hunter2\nport = 1\n[mysqld]\nread_only=1\n!includedir /etc/my.cnf.d/\nport = '3307' # moved",
    "/etc/my.cnf.d/a.cnf":
      "[mysqld]\nwsrep_sst_auth = sst:hunter2\nreport_password=hunter2\nloose-skip-slave-start\n[mysqldump]\n",
    "/etc/my.cnf.d/b.cnf": "[server]\r\nskip-read-only\r\n#super_read_only\r\n",
    "/etc/my.cnf.d/c.cnf.old": "[mysqld]\nread_only\n",
  });
  expect(found.output).not.toContain("hunter2");
  expect(found.files).toEqual(["/etc/my.cnf", "/etc/my.cnf.d/a.cnf", "/etc/my.cnf.d/b.cnf"]);
  expect(found.options).toEqual({
    port: { value: "3307", file: "/etc/my.cnf" },
    read_only: { value: "OFF", file: "/etc/my.cnf.d/b.cnf" },
    skip_slave_start: { value: "ON", file: "/etc/my.cnf.d/a.cnf" },
  });
  expect(startsReadOnly(found)).toBe(false);
});

it.each([
  [
    '{ "Version" : 1 , "mysql_server" : { "read_only" : { "Value" : "ON" , "Metadata" : { "User" : "root" } } } }',
    true,
  ],
  [
    '{"Version": 2, "mysql_dynamic_variables": {"super_read_only": {"Value": "OFF"}, "read_only": {"Value": "ON"}}}',
    true,
  ],
  ['{"Version": 2, "mysql_dynamic_variables": {"super_read_only": {"Value": "OFF"}}}', false],
])("lets the command line override a file, and SET PERSIST override both: %s", (persisted, isReadOnly) => {
  const files = { "/etc/my.cnf": "[mysqld]\nread_only\n", "/data/mysqld-auto.cnf": persisted };
  expect(startsReadOnly(scan(files, "--read-only=0"))).toBe(isReadOnly);
});

it("reads the groups that --defaults-group-suffix selects", () => {
  const files = { "/etc/my.cnf": "[mysqld@a]\nport=3307\n[mysqld@b]\nport=3308\n" };
  expect(scan(files, "--defaults-group-suffix=@a").options["port"]?.value).toBe("3307");
});

it("does not follow a container's link onto the host, and draws no conclusion from a file that it has not read", () => {
  const files = {
    "/etc/mysql/my.cnf": "->/etc/alternatives/my.cnf",
    "/etc/mysql/mariadb.cnf": "[mariadbd]\nread_only\n",
  };
  expect(startsReadOnly(scan(files))).toBe(true);
  expect(startsReadOnly(scan({ ...files, "/etc/my.cnf": "->/etc/passwd" }))).toBeNull();
  expect(startsReadOnly(scan({ "/etc/my.cnf": "!include /etc/my.cnf\n" }))).toBeNull();
});

it("takes the option files and the harmless options from a command line", () => {
  const argv = ["mysqld", "--defaults-file=conf/my.cnf", "--read-only", "--report-password=hunter2", "--port=3307"];
  expect(listOptionFiles(argv, "/opt/mysql", "/srv/db")).toEqual(["/srv/db/conf/my.cnf"]);
  expect(listOptionFiles(["mysqld", "--no-defaults"], "/usr", "/")).toEqual([]);
  expect(selectLaunchOptions(argv)).toEqual(["--read-only", "--port=3307"]);
});
