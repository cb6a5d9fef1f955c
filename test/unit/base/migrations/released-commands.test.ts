import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { openFixture, readReleased, releases } from "./fixture";

describe.each(releases)("the command line of format %s", (format) => {
  const released = readReleased(format);

  it("still has its commands and flags", async () => {
    const fixture = openFixture(format);
    const help: string[] = [];
    for (const command of released.commands) {
      const { code, out } = await fixture.evenkeel(command, "--help");
      expect([command, code]).toEqual([command, 0]);
      help.push(out);
    }
    const flags = new Set(help.join("\n").match(/--[a-z][a-z-]+/g));
    expect(released.flags.filter((flag) => !flags.has(flag))).toEqual([]);
  });

  it("gives the released exit codes and first lines", async () => {
    const fixture = openFixture(format);
    const hosts = join(fixture.work, "hosts.list");
    writeFileSync(hosts, "name,address,user,port\nweb01,192.0.2.21,ops,22\n");
    writeFileSync(
      join(fixture.work, "edited.log"),
      fixture.read("journal.log").replace("primary lost", "primary LOST"),
    );
    const expected: [string, number, RegExp][] = [
      ["list --damage-seen", 0, /^orders\tpostgresql\t3$/],
      ["check orders", 3, /^EVENKEEL UNKNOWN - orders: /],
      ["may-stop keel-2", 3, /^EVENKEEL UNKNOWN - keel-2: /],
      ["login orders", 0, /^keel-1\tkeel-1\t-\t-\tauto\n.*\nkeel-3\tkeel-3\t-\t-\tbuiltin$/],
      ["login orders keel-2 --user ops --port 2222 --transport system", 3, /^EVENKEEL UNKNOWN - .*orders/],
      ["settings orders keel-3", 0, /^keel-3\t\w+\t/],
      ["automatic orders rejoin=on fail-over=dry-run", 0, /^fence\toff\n.*\nrejoin\ton\nfail-over\tdry-run/],
      ["maintenance keel-2 --for 2h --reason disks", 0, /^keel-2 .*disks/m],
      ["maintenance keel-2 --end", 0, /^(?![^]*keel-2)/],
      ["certificates orders --accept-certificate 00 --reason renewed", 3, /^EVENKEEL UNKNOWN - .*\b00\b/],
      [`import ${hosts} --as csv`, 1, /^\+ web01: ops@192\.0\.2\.21:22/],
      [`verify-audit ${fixture.work}/edited.log`, 2, /edited\.log is damaged at line 1\./],
      [
        "add keel-9 --name n --accept-host-key SHA256:x --transport builtin --service-user u",
        3,
        /^EVENKEEL UNKNOWN - /,
      ],
      ["watch", 0, /^Watching 1 cluster\./],
      ["--version", 0, /^1\.2\.3$/],
      ["no-such-command", 3, /^EVENKEEL UNKNOWN - Invalid command line\./],
    ];
    for (const [line, code, output] of expected) {
      const result = await fixture.evenkeel(...line.split(" "));
      expect({ line, ...result }).toMatchObject({ code, out: expect.stringMatching(output) });
    }
  });
});
