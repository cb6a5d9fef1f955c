import { expect, it } from "vitest";
import { parseLiveness as parsePostmaster } from "../../../main/engines/postgresql/replication/reading/on-disk";
import { isCrashLooping, parseLiveness } from "../../../main/engines/shared/process/process-liveness";

const stat = (pid, startSeconds) => `${pid} (x) S${" 0".repeat(18)} ${startSeconds * 100} 0`;

/** All times but `atSeconds` count from the kernel's boot. */
function read(atSeconds, pid, { uptime, started, initStarted = 0 }, parse) {
  const text = `process ${stat(pid, started)}\nuptime ${uptime}.00 0.00\nfirst ${stat(1, initStarted)}`;
  return { kind: "value", value: parse(text), evidence: { takenAt: atSeconds * 1000 } };
}

it.each([
  ["a restart on an old host", { uptime: 9000, started: 8990 }, { uptime: 9020, started: 9015 }, true],
  ["a restart soon after a boot", { uptime: 15, started: 5 }, { uptime: 35, started: 30 }, true],
  ["the exit of a forking start", { uptime: 9000, started: 8990 }, { uptime: 9020, started: 8992 }, false],
  ["a reboot", { uptime: 9000, started: 8990 }, { uptime: 12, started: 7 }, false],
  ["a second reboot", { uptime: 10, started: 5 }, { uptime: 12, started: 7 }, false],
  ["a container's reboot", { uptime: 9000, started: 8990 }, { uptime: 9020, started: 9015, initStarted: 9010 }, false],
])("whether %s between two polls is a crash loop", (_what, before, now, expected) => {
  for (const parse of [parseLiveness, (text) => parsePostmaster(text.replace("process", "running"))])
    expect(isCrashLooping(read(0, 100, before, parse), read(20, 200, now, parse))).toBe(expected);
});

// The container started 360 s after its machine, and the server 5 s later.
it.each([
  ["lxcfs", 100],
  ["lxcfs", 400],
  ["", 100],
])("gives the age of a server in a container: %j, at %i s", (mark, uptime) => {
  const text = `process ${stat(100, 365)}\nuptime ${uptime}.00 0.00\n${mark}\nfirst ${stat(1, 360)}`;
  for (const process of [parseLiveness(text), parsePostmaster(text.replace("process", "running"))])
    expect(process).toMatchObject({ ageMs: (uptime - 5) * 1000, bootAgeMs: uptime * 1000 });
});
