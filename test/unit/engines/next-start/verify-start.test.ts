import { expect, it } from "vitest";
import { readStartTrace, readUnitGraph } from "../../../../main/engines/shared/start/next-start/read-start";
import { verifyNextStart } from "../../../../main/engines/shared/start/next-start/verify-start";
import { knownPrograms } from "../../../../tools/setup/all-engines";

const wipe = "#!/bin/sh\nrm -rf /var/lib/postgresql/data\nexec postgres\n";
const exits = (code, stdout = "", stderr = "") => ({ ending: { kind: "exited", code }, stdout, stderr });
const execLine = (path) => `{ path=${path} ; argv[]=${path} ; ignore_errors=no ; }`;

/** A host with these files. Only root can read those in /root, and nobody can read those that are null. */
function createHost(files, units = {}) {
  function answer({ argv, runAs }) {
    const [program, , script, , ...words] = argv;
    if (program === "systemctl")
      return argv[3] in units
        ? exits(
            0,
            argv
              .slice(3)
              .map((name) => units[name])
              .join("\n\n"),
          )
        : exits(1);
    if (program === "docker") return exits(0, files.definition);
    if (script.includes("for path")) return exits(0, words.filter((path) => !(path in files)).join("\n"));
    if (script.includes("tar")) {
      const text = files[words.at(-2).split(":")[1]];
      return exits(0, text ?? "", text === undefined ? "Could not find the file" : text === null ? "denied" : "");
    }
    const [path] = words;
    if (!(path in files)) return exits(3);
    return files[path] === null || (path.startsWith("/root") && runAs !== "root") ? exits(1) : exits(0, files[path]);
  }
  return {
    ready: () => Promise.resolve(),
    state: () => ({ state: "ready", isRoot: true }),
    run: (command) => Promise.resolve(answer(command)),
  };
}

/** Blockers are marked with `!`. */
async function verify(control, files, { units, roles = [], ...intent } = {}) {
  const host = createHost(files, units);
  const graph = units === undefined ? null : await readUnitGraph(host, control.found ?? control);
  const planned = { node: "a", stops: true, needsStart: true, isOnlyFenced: false, programs: knownPrograms, ...intent };
  const results = await verifyNextStart(host, control, graph, planned, roles);
  return results.map(({ code, isWarning }) => `${isWarning ? "" : "!"}${code.split(".")[1]}`).join(" ");
}

const plain = (path) => ({ kind: "plain", argv: [path], environment: {}, workingDirectory: "/" });
const unit = { kind: "systemd", unit: "db.service" };
const units = (...lines) => ({ units: { "db.service": ["LoadState=loaded", ...lines].join("\n") } });
const withHelper = units(`ExecStartPre=${execLine("/helper/run")}`, `ExecStart=${execLine("/usr/bin/postgres")}`);
const container = (runtime) => ({ kind: "container", container: { runtime, name: "db", runAs: "", mounts: [] } });
const definition = JSON.stringify(["/opt/run", [], [], "", "db", {}, []]);
const asLeader = { roles: [{ occasion: "start", role: "leader" }] };

it.each([
  ["a harmless script", plain("/opt/run"), { "/opt/run": "#!/bin/sh\nexec postgres\n" }, {}, ""],
  [
    "a site's own script, which may do more than is understood",
    plain("/opt/start"),
    { "/opt/start": "#!/bin/sh\nexec postgres\n" },
    {},
    "unchecked",
  ],
  ["a script that deletes the data", plain("/opt/run"), { "/opt/run": wipe }, {}, "!wipes"],
  ["one that only root can read", plain("/root/run"), { "/root/run": wipe }, {}, "!wipes"],
  ["one that is found in the PATH", plain("run"), { "/usr/bin/run": wipe }, {}, "!wipes"],
  ["one that nobody can read", plain("/opt/run"), { "/opt/run": null }, {}, "unchecked"],
  ["a program that is no script", plain("/opt/run"), { "/opt/run": `\0${wipe}` }, {}, "unchecked"],
  ["a server that is only stopped", plain("/opt/run"), { "/opt/run": wipe }, { needsStart: false }, ""],
  ["or only fenced", plain("/opt/run"), { "/opt/run": wipe }, { isOnlyFenced: true }, ""],
  [
    "a server that gets a role without a start",
    plain("/opt/run"),
    { "/opt/run": wipe },
    { ...asLeader, needsStart: false },
    "!wipes",
  ],
  [
    "a start that custom commands replace",
    { kind: "commands", found: plain("/opt/run") },
    { "/opt/run": wipe },
    {},
    "wipes",
  ],
  ["custom commands alone", { kind: "commands", found: null }, {}, {}, ""],
  ["Supervisor", { kind: "supervisor", program: "db" }, {}, {}, ""],
  ["runit", { kind: "runit", directory: "/etc/sv/db" }, { "/etc/sv/db/run": wipe }, {}, "!wipes"],
  ["a unit", unit, { "/opt/run": wipe }, units(`ExecStart=${execLine("/opt/run")}`), "!wipes"],
  ["a unit that cannot be shown", unit, {}, { units: {} }, "unread"],
  ["such a unit behind custom commands", { kind: "commands", found: unit }, {}, { units: {} }, ""],
  ["a unit with its helper", unit, { "/helper/run": "#!/bin/sh\n" }, withHelper, ""],
  ["a container", container("docker"), { definition, "/opt/run": wipe }, {}, "!wipes"],
  ["a container whose script cannot be copied", container("docker"), { definition, "/opt/run": null }, {}, "unchecked"],
  ["a container of an unknown runtime", container("other"), { definition }, {}, "unread"],
])("checks the next start of %s", async (_, control, files, intent, results) => {
  expect(await verify(control, files, intent)).toBe(results);
});

it.each([
  ["is needed for a start", unit, {}, true],
  ["but not for a role alone", unit, { ...asLeader, needsStart: false }, false],
  ["nor for a fence", unit, { ...asLeader, isOnlyFenced: true }, false],
  ["nor by custom commands", { kind: "commands", found: unit }, {}, false],
])("a unit's missing helper %s", async (_, control, intent, isBlocked) => {
  expect((await verify(control, {}, { ...withHelper, ...intent })).includes("!program")).toBe(isBlocked);
});

it("reads no more than 16 files for one start", async () => {
  const files = Object.fromEntries(Array.from({ length: 30 }, (_, at) => [`/opt/${at}`, "#!/bin/sh\n"]));
  const start = {
    commands: Object.keys(files).map((path) => ({ where: "command", argv: [path] })),
    variables: new Map(),
    mountedPaths: [],
    memoryPaths: [],
  };
  const { wanted } = await readStartTrace(createHost(files), null, start, {}, knownPrograms);
  expect([...wanted][0]).toBe("/opt/16");
});
