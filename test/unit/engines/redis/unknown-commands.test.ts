import { expect, it } from "vitest";
import { countUnknownCommands } from "../../../../main/engines/redis/server/activity/commands";

it.each([
  ["a release that needs a newer server", 0, { errors: 150, connections: 0 }, 150],
  ["errors of known commands", 150, { errors: 150, connections: 0 }, 0],
  ["a library's handshakes", 0, { errors: 150, connections: 75 }, 0],
  ["a monitor's renamed CONFIG", 0, { errors: 4, connections: 0 }, 0],
  ["a reset of the count of connections", 0, { errors: 0, connections: -5_000 }, 0],
  ["a reset of the count of failures", -200, { errors: 0, connections: 0 }, 0],
])("counts Redis's unknown commands for %s", (_name, failed, added, count) => {
  expect(countUnknownCommands([{ name: "SET", requests: 300, busyMs: 1, failed }], added)).toBe(count);
});
