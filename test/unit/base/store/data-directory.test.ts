import { expect, it } from "vitest";
import { findDataDirectory } from "../../../../main/base/store/data-directory";

const linux = { platform: "linux", homeDirectory: "/home/ops", environment: {} } as const;
const mac = { platform: "darwin", homeDirectory: "/Users/ops", environment: {} } as const;
const windows = {
  platform: "win32",
  homeDirectory: "C:\\Users\\ops",
  environment: { APPDATA: "D:\\Roaming" },
} as const;
const library = "/Users/ops/Library/Application Support/Evenkeel";
const former = "/Users/ops/.config/Evenkeel";

it.each([
  [linux, [], "/home/ops/.config/Evenkeel"],
  [{ ...linux, environment: { XDG_CONFIG_HOME: "/srv/ops" } }, [], "/srv/ops/Evenkeel"],
  [{ ...linux, environment: { XDG_CONFIG_HOME: "" } }, [], "/home/ops/.config/Evenkeel"],
  [windows, [], "D:\\Roaming\\Evenkeel"],
  [windows, ["C:\\Users\\ops\\.config\\Evenkeel\\hosts.json"], "C:\\Users\\ops\\.config\\Evenkeel"],
  [mac, [], library],
  [mac, [`${former}/inventory.json`, `${library}/journal.log`], former],
  [mac, [`${former}/inventory.json`, `${library}/inventory.json`], library],
])("the data directory of %j with the files %j is %s", (account, files: string[], expected) => {
  expect(findDataDirectory(account, (path) => files.includes(path))).toBe(expected);
});
