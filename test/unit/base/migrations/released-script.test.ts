// Replays what a released command line answered. Formats before 3 had neither `--json` nor help for each command.
import { describe, expect, it } from "vitest";
import { openFixture, readReleased, releases } from "./fixture";
import { listTypedKeys } from "./json-keys";

/** These keys could always be null. */
const corrections = {
  // 0.2.0 gave a share of 0 for an outage, whose refused requests no server counts.
  ".incident.activity.period.failedRatio number": ".incident.activity.period.failedRatio",
  // 0.3.0 showed a standby. The failed leader had no calm time in this fixture.
  ".incident.activity.lists[].rows[].values[].calm number": ".incident.activity.lists[].rows[].values[].calm",
};

/** The changelog gives the upgrade step for each of these. */
const removedCommandPattern = /^(?:load|doctor|dismiss|readiness accept)\b/;
const removedFlags = { report: ["--schema"], drift: ["--accept-difference", "--revoke", "--reason"] };

describe.each(releases.slice(2))("a script written for format %s", (format) => {
  const { script, flagsByCommand } = readReleased(format);

  it("gets the same exit codes, JSON keys and types, and stored values", async () => {
    const fixture = openFixture(format);
    expect(script.length).toBeGreaterThan(20);
    for (const { line, code, keys, stored = {} } of script) {
      if (removedCommandPattern.test(line)) continue;
      const result = await fixture.evenkeel(...line.split(" "), "--json");
      const value = JSON.parse(result.out);
      const found = listTypedKeys(value);
      const lost = keys.filter((key) => !found.includes(key) && !found.includes(corrections[key]));
      expect.soft({ line, code: result.code, lost, value }).toMatchObject({ line, code, lost: [], value: stored });
    }
  });

  it("finds every flag on the command that had it", async () => {
    const fixture = openFixture(format);
    for (const [command, flags] of Object.entries<string>(flagsByCommand)) {
      if (removedCommandPattern.test(command)) continue;
      const kept = flags.split(" ").filter((flag) => !removedFlags[command]?.includes(flag));
      const { out } = await fixture.evenkeel(...command.split(" ").filter(Boolean), "--help");
      expect(out).toContain(`evenkeel ${command}`);
      expect([command, out.match(/--[a-z][a-z-]+/g)]).toEqual([command, expect.arrayContaining(kept)]);
    }
  });
});
