import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, lstatSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { readinessReportFormats } from "../../../../contract/model/history/report";
import { getConfirmationFromOptions } from "../../../../main/app/cli/approve-plan";
import { runCommand } from "../../../../main/app/cli/command";
import { commandNames } from "../../../../main/app/cli/commands";
import { createOutput, measureTerminalWidth, printTable } from "../../../../main/app/cli/output";
import { parseCommandLine, splitArguments } from "../../../../main/app/cli/parse";
import { chooseRecoveryTarget, findFailoverOrSwitchover } from "../../../../main/app/cli/subcommands/recover-commands";
import { commandRegistry } from "../../../../main/app/cli/registry";
import { allowsColour } from "../../../../main/app/cli/terminal";
import { engines } from "../../../../tools/setup/all-engines";
import { openFixture } from "../../base/migrations/fixture";

async function runBare(argv: string[], more = {}) {
  const out: string[] = [];
  const parts = { version: "1", defaultDirectory: "", out: (line) => void out.push(line), err: () => {}, ...more };
  return { code: await runCommand(argv, parts), out: out.join("\n") };
}

describe("a mistake on the command line", () => {
  it("is reported with a suggestion if a similar name exists, and changes nothing", async () => {
    const fixture = openFixture(2);
    await fixture.evenkeel("list");
    const before = fixture.digests();
    for (const [line, expected] of [
      ["chekc orders", 'Unknown command "chekc". Did you mean check?'],
      ["activty", "Did you mean activity?"],
      ["health", "Did you mean status?"],
      ["take-out keel-1", "Did you mean patch take-out?"],
      ["explain WraparondNear", "There is no finding WraparondNear. Did you mean WraparoundNear?"],
      ["check oders", "Did you mean orders?"],
      ["report --fromat json", "report has no option --fromat. Did you mean --format? Run evenkeel report --help"],
      ["check orders --name x", "check has no option --name."],
      ["report --format xlsx", 'Invalid value "xlsx" for --format: expected html | pdf'],
      ["report --since 1y", 'Invalid value "1y" for --since: expected a period'],
      ["report --since 401d", "at most 400d"],
      ["report --out", "--out needs a value."],
      ["report --anonymous=no", "--anonymous takes no value."],
      ["maintenance keel-1 --for 30s --reason x", 'Invalid value "30s" for --for'],
      ["maintenance keel-1 --for 30m", "Missing option --reason."],
      ["maintenance --end", "Missing argument HOST."],
      ["import a.csv b.ini", 'Unexpected argument "b.ini".'],
      ["import a.csv --as cvs", "Did you mean csv?"],
      ["verify-audit", "Missing argument FILE."],
      ["automatic orders start=on failover=on", "Did you mean fail-over?"],
      ["automatic orders notice=2", 'Invalid value "2" for notice: expected 3..600'],
      ["automatic orders start=yes", 'Invalid value "yes" for start'],
      ["settings orders keel-9", 'Invalid value "keel-9" for SERVER'],
      ["runs shwo 1234", "Did you mean show?"],
      ["runs show", "Missing argument RUN. Run evenkeel runs show --help"],
      ["runs show zzz", 'There is no recovery run with the ID "zzz".'],
      ["runs --limit 0", 'Invalid value "0" for --limit'],
      ["completion csh", "expected bash | zsh | fish"],
    ]) {
      const { code, out } = await fixture.evenkeel(...line!.split(" "));
      expect([line, code, out]).toEqual([line, 3, expect.stringMatching(/^EVENKEEL UNKNOWN - [^\n]+$/)]);
      expect(out).toContain(expected);
    }
    expect(fixture.digests()).toEqual(before);
  });

  it("creates no directory for a mistyped --data, and does not accept a directory as a log file", async () => {
    const { work, evenkeel } = openFixture(1);
    const { code, out } = await runBare(["list", "--data", join(work, "dtaa")]);
    expect([code, out, existsSync(join(work, "dtaa"))]).toEqual([3, expect.stringContaining("does not exist"), false]);
    expect(await evenkeel("verify-audit", work)).toMatchObject({
      code: 3,
      err: expect.stringContaining("is not a file"),
    });
  });

  it("is not reported for an option before the command or an argument after --", async () => {
    const { data } = openFixture(1);
    expect(await runBare(["--damage-seen", `--data=${data}`, "list"])).toEqual({
      code: 0,
      out: "orders\tpostgresql\t3",
    });
    expect((await runBare(["check", "--data", data, "--", "--odd"])).out).toContain("There is no cluster --odd");
  });

  it("exits with 3 on an internal error", async () => {
    const write = () => {
      throw new TypeError("broken");
    };
    expect(await runBare(["completion", "bash"], { write })).toEqual({
      code: 3,
      out: "EVENKEEL UNKNOWN - Internal error: broken",
    });
  });
});

describe("a command without its cluster's name", () => {
  it("takes the only cluster, unless it would change something", async () => {
    const fixture = openFixture(2);
    for (const command of ["login", "settings", "automatic", "certificates"]) {
      const named = await fixture.evenkeel(command, "orders");
      expect([command, named.code, await fixture.evenkeel(command)]).toEqual([command, 0, named]);
    }
    const before = fixture.digests();
    for (const line of ["login --port 2222", "verify --schedule 7d", "remove", "failover", "discover"])
      expect((await fixture.evenkeel(...line.split(" "))).out).toContain("Missing argument CLUSTER.");
    expect(fixture.digests()).toEqual(before);
  });

  it("names the clusters if there are several", async () => {
    const fixture = openFixture(2);
    fixture.editJson("inventory.json", (all) => all.push({ ...all[0], clusterId: "2", name: "shop" }));
    const { code, out } = await fixture.evenkeel("login");
    expect([code, out]).toEqual([
      3,
      expect.stringContaining("Missing argument CLUSTER. Several are saved: orders, shop."),
    ]);
  });
});

describe("help", () => {
  it.each(["en", "zh-CN"])("describes every command and option, with an example, in %s", async (language) => {
    for (const { name, options } of commandRegistry) {
      const { code, out } = await runBare([...name.split(" "), "--help", "--language", language]);
      expect([name, code, out]).toEqual([name, 0, expect.stringContaining(`\n  evenkeel ${name}`)]);
      expect(out).not.toMatch(/cli\/[a-z]/);
      for (const option of options) expect(out).toContain(`--${option}`);
    }
  });

  it.each(["en", "zh-CN"])("fits one screen and leaves the rest to help --all, in %s", async (language) => {
    const { out } = await runBare(["--help", "--language", language]);
    const lines = out.split("\n");
    expect(lines.length).toBeLessThanOrEqual(40);
    expect(lines.filter((line) => measureTerminalWidth(line) > 100)).toEqual([]);
    expect(lines[4]).toMatch(/^ {2}add HOST /);
    expect(out).not.toMatch(/cli\/[a-z]|\b(?:doctor|dismiss|load)\b/);
    const { out: all } = await runBare(["help", "--all", "--language", language]);
    expect(commandNames.filter((name) => !all.includes(`\n  ${name} `))).toEqual(["help"]);
  });

  it("offers only the values that the command accepts", async () => {
    const readHelp = async (line: string) =>
      (await runBare([...line.split(" "), "--help"])).out.replaceAll(/\s+/g, " ");
    expect(await readHelp("report")).toMatch(/figures\.csv.*or last/);
    expect(await readHelp("readiness")).not.toContain("figures.csv");
    for (const format of readinessReportFormats)
      expect(await readHelp("readiness")).toMatch(new RegExp(` ${format}\\b`));
    for (const command of ["incidents", "incidents list"])
      expect(await readHelp(command)).toContain("or 2w; default 30d");
  });

  it("has only examples that parse", () => {
    for (const { examples } of commandRegistry)
      for (const example of examples) {
        const argv = example.replace(/ [>&].*/, "").match(/"[^"]*"|\S+/g)!;
        expect(parseCommandLine(commandRegistry, splitArguments(argv), ({ code }) => code).kind).toBe("run");
      }
  });

  it("agrees with the app's list of commands and with docs/cli.md", () => {
    const names = commandRegistry.map(({ name }) => name);
    expect(commandNames.toSorted()).toEqual([...names.filter((name) => !name.includes(" ")), "help"].toSorted());
    const manual = readFileSync(resolve(import.meta.dirname, "../../../../docs/cli.md"), "utf8");
    expect(commandNames.filter((name) => name !== "help" && !manual.includes(`\`${name}\``))).toEqual([]);
  });
});

describe("output", () => {
  it("is one JSON value with --json, also for an error", async () => {
    const fixture = openFixture(2);
    writeFileSync(join(fixture.work, "hosts.csv"), "name,address\nweb01,192.0.2.21\n");
    const unknown = { health: "unknown", balance: "unknown", consistency: "unknown" };
    const [inDoubt, failover] = [{ state: "in-doubt" }, { state: "done", action: "postgresql/failover" }];
    for (const [line, code, expected] of [
      ["list", 0, { clusters: [{ name: "orders", memberCount: 3 }] }],
      ["status", 0, { clusters: [{ ...unknown, hostsReachable: 0, tolerates: null, openRuns: [inDoubt] }] }],
      ["check", 3, { status: "UNKNOWN", clusters: [unknown] }],
      ["may-stop keel-1", 3, { status: "UNKNOWN", host: "keel-1" }],
      ["actions orders", 0, { blockers: [{ code: "recovery/another-run" }, {}] }],
      ["runs", 0, { runs: [inDoubt, failover], total: 2 }],
      ["login orders", 0, { logins: [{ node: "keel-1", port: null }, {}, { transport: "builtin" }] }],
      [
        "settings orders keel-3",
        0,
        { settings: expect.arrayContaining([expect.objectContaining({ isChanged: true })]) },
      ],
      ["automatic orders notice=3", 0, { noticeSeconds: 3 }],
      ["automatic orders", 0, { automatic: { start: "dry-run", "fail-over": "off" } }],
      ["preferences read-only=on", 0, { preferences: { "read-only": "on", automatic: "on" } }],
      ["failover orders keel-2", 1, { outcome: "refused", blockers: [{ code: "recovery/read-only" }] }],
      ["maintenance", 0, { maintenance: [{ host: "keel-3", reason: "kernel update" }] }],
      ["certificates orders", 0, { certificates: [] }],
      [`import ${fixture.work}/hosts.csv`, 1, { isApplied: false, added: [{ name: "web01" }] }],
      [`verify-audit ${fixture.data}/journal.log`, 0, { result: "whole" }],
      ["check shop", 3, { error: { code: "request/cluster-unknown" } }],
      ["login orders --port x", 3, { error: { message: expect.stringContaining("Invalid port") } }],
    ] as const) {
      const result = await fixture.evenkeel(...line.split(" "), "--json");
      expect({ line, code: result.code, json: JSON.parse(result.out) }).toMatchObject({ code, json: expected });
    }
  });

  it("of check for all clusters has a single | separator, followed by performance data", async () => {
    const fixture = openFixture(2);
    fixture.editJson("inventory.json", (all) => all.push({ ...all[0], clusterId: "2", name: "a|b" }));
    const { code, out } = await fixture.evenkeel("check");
    const [text, metrics, ...more] = out.split("|");
    expect([code, text, more]).toEqual([3, expect.stringMatching(/^EVENKEEL UNKNOWN - 0 of 2 clusters OK\. /), []]);
    expect(metrics).toMatch(/^ clusters=2;;;0 clusters_ok=0;;;0;2 .*clusters_unknown=2;;;0;2\n/);
    expect(out).toContain("[unknown] a\u00a6b: ");
    expect((await fixture.evenkeel("check", "orders")).out).toContain(" failures_tolerated=U ");
  });

  it("of watch begins with the run that was interrupted", async () => {
    const { out } = await openFixture(1).evenkeel("watch");
    expect(out).toMatch(
      /^Watching 1 cluster\.\n\[urgent\] orders: Run \w{8} \(.*keel-1.*\) is in doubt \(outcome unknown\)\./,
    );
    expect(out).toMatch(/: not sent[^]*evenkeel runs resolve \w{8}/);
  });

  it("of report goes to standard output, uses the format of the file extension, and preserves a symbolic link", async () => {
    const { work, evenkeel } = openFixture(2);
    const piped = await evenkeel("report", "orders", "--format", "json", "--out", "-", "--since", "1w");
    expect([JSON.parse(piped.out).report.cluster.name, existsSync("-")]).toEqual(["orders", false]);
    symlinkSync("target", join(work, "latest.CSV"));
    await evenkeel("report", "orders", "--out", join(work, "latest.CSV"));
    expect(lstatSync(join(work, "latest.CSV")).isSymbolicLink()).toBe(true);
    expect(readFileSync(join(work, "target"), "utf8")).toMatch(/^\uFEFF"Cluster","Level"/);
    await evenkeel("report", "orders", "--out", join(work, "x.figures.csv"));
    expect(readFileSync(join(work, "x.figures.csv"), "utf8")).toMatch(/^\uFEFF"Cluster","Read at"/);
    expect(await evenkeel("report", "orders", "--out", work)).toMatchObject({
      code: 3,
      out: expect.stringContaining("is a directory"),
    });
  });

  it("has colours only on a terminal that allows them, and aligns wide characters", () => {
    const cases = [
      [{}, true],
      [{}, false],
      [{ NO_COLOR: "1", FORCE_COLOR: "1" }, true],
      [{ TERM: "dumb" }, true],
      [{ FORCE_COLOR: "1" }, false],
    ] as const;
    expect(cases.map(([environment, isTerminal]) => allowsColour(environment, isTerminal))).toEqual([
      true,
      false,
      false,
      false,
      true,
    ]);
    const print = (isPlain: boolean) => {
      const lines: string[] = [];
      const parts = {
        version: "",
        defaultDirectory: "",
        out: (line) => void lines.push(line),
        err: () => {},
        hasColour: true,
      };
      printTable(createOutput(parts, "en", { isJson: false, isPlain }), [
        ["订单", "x"],
        ["a", { text: "ok\u001b", level: "ok" }],
      ]);
      return lines;
    };
    expect(print(true)).toEqual(["订单  x", "a     ok\\u{1b}"]);
    expect(print(false)[1]).toBe("a     \u001b[32mok\\u{1b}\u001b[0m");
  });
});

describe("completion", () => {
  it("in bash offers commands, options, values and clusters, and runs nothing that a name contains", async () => {
    const { work } = openFixture(1);
    mkdirSync(join(work, "bin"));
    writeFileSync(join(work, "bin/evenkeel"), "#!/bin/sh\nprintf 'orders\\tx\\n$(touch ran)\\tx\\n'\n", {
      mode: 0o755,
    });
    const { out: script } = await runBare(["completion", "bash"]);
    const complete = (words: string) =>
      execFileSync(
        "bash",
        [
          "--norc",
          "-c",
          `${script}\nCOMP_WORDS=(evenkeel ${words}); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _evenkeel; echo "\${COMPREPLY[*]}"`,
        ],
        { cwd: work, encoding: "utf8", env: { PATH: `${work}/bin:${process.env.PATH}` } },
      ).trim();
    expect(
      ["sw", "--data x runs ack", "runs undo --dr", "report --format j", "status or", "status orders ''"].map(complete),
    ).toEqual(["switchover", "acknowledge", "--dry-run", "json", "orders", ""]);
    complete("status ''");
    expect(existsSync(join(work, "ran"))).toBe(false);
  });

  it.skipIf(spawnSync("fish", ["-v"]).status !== 0)("in fish offers commands and options", async () => {
    const { out: script } = await runBare(["completion", "fish"]);
    const asked = `function evenkeel; end\n${script}\ncomplete -C 'evenkeel sw'; complete -C 'evenkeel failover x --dr'`;
    expect(execFileSync("fish", ["--no-config", "-c", asked], { encoding: "utf8" })).toBe("switchover\n--dry-run\n");
  });
});

describe("approval without a prompt", () => {
  const plan = (risk: string, warnings: object[] = []) =>
    ({ risk, fingerprint: "f1", warnings, confirmation: { kind: "type", text: "orders" } }) as never;
  const often = [{ code: "recovery/often" }];
  it.each([
    ["R2", {}, [], null],
    ["R2", { yes: true }, [], "orders"],
    ["R2", { yes: true, fingerprint: "f2" }, [], "cli/fingerprint-differs"],
    ["R2", { confirm: "order" }, [], "recovery/not-confirmed"],
    ["R3", { yes: true }, [], "cli/needs-fingerprint"],
    ["R3", { confirm: "orders" }, [], "cli/needs-fingerprint"],
    ["R3", { fingerprint: "" }, [], "cli/fingerprint-differs"],
    ["R3", { fingerprint: "f1" }, [], "orders"],
    ["R2", { fingerprint: "f1" }, often, "cli/needs-confirm"],
    ["R2", { fingerprint: "f1", confirm: "orders" }, often, "orders"],
  ] as const)("of a %s plan with %j and warnings %j gives %s", (risk, options, warnings, expected) => {
    const result = getConfirmationFromOptions(plan(risk, [...warnings]), options);
    expect(typeof result === "string" ? result : (result?.code ?? null)).toBe(expected);
  });
});

describe("the shortcut commands", () => {
  it.each([
    ["postgresql", "failover", "switchover"],
    ["patroni", "failover", "switchover"],
    ["redis-cluster", "forced-failover", "failover"],
    ["redis-replication", "failover", "switchover"],
    ["redis-sentinel", "failover-after-loss", "failover"],
    ["hdfs", "make-active", "failover"],
    ["yarn", "failover", "failover"],
    ["mysql", "failover", "switchover"],
    ["etcd", undefined, "move-leader"],
    ["zookeeper", undefined, "move-leadership"],
    ["elasticsearch", undefined, "move-master"],
    ["kafka", undefined, "demote-broker"],
    ["cassandra", undefined, undefined],
  ])("of %s are %s and %s", (id, ...expected) => {
    const offers = engines.find((one) => one.id === id)!.open((engine) => engine.recovery.actions) as never;
    const names = (["failover", "switchover"] as const).map(
      (one) => findFailoverOrSwitchover(offers, one)?.action.split("/")[1],
    );
    expect(names).toEqual(expected);
  });

  it("choose a target automatically only if all candidates would replace the same leader", () => {
    const offer = (...leaders: string[]) =>
      ({
        objections: [],
        targets: leaders.map((relieves, at) => ({ target: `r${at}`, relieves, objections: [] })),
      }) as never;
    expect([chooseRecoveryTarget(offer("a", "a"), true), chooseRecoveryTarget(offer("a"), false)]).toEqual([
      "r0",
      "r0",
    ]);
    expect(() => chooseRecoveryTarget(offer("a", "b"), true)).toThrow("cli/needs-target");
    expect(() => chooseRecoveryTarget(offer("a", "a"), false)).toThrow("cli/needs-target");
  });
});
