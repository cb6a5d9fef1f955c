import { expect, it } from "vitest";
import { chooseProxyLaunch, expandProxyCommand } from "../../../../main/remote/ssh/config/proxy-command";
import { resolveLogin } from "../../../../main/remote/ssh/config/resolve-login";

it.each([
  [
    String.raw`"C:\Program Files\Teleport\tsh.exe" proxy ssh a@b:22`,
    String.raw`C:\Program Files\Teleport\tsh.exe`,
    ["proxy ssh a@b:22"],
  ],
  [
    String.raw`C:\Program Files\Amazon\aws.exe ssm --target "i 1"`,
    String.raw`C:\Program Files\Amazon\aws.exe`,
    ['ssm --target "i 1"'],
  ],
  [String.raw`powershell.exe "aws ssm; C:\a.exe b"`, "powershell.exe", [String.raw`"aws ssm; C:\a.exe b"`]],
  [String.raw`C:\tools\ncat --exec C:\a.exe`, String.raw`C:\tools\ncat`, [String.raw`--exec C:\a.exe`]],
  ["tunnel", "tunnel", []],
])("starts %s on Windows without a shell", (command, file, args) => {
  expect(chooseProxyLaunch(command, "win32", {})).toEqual({ file, argv0: `"${file}"`, args });
});

it("starts a batch file through cmd.exe", () => {
  expect(chooseProxyLaunch(String.raw`"C:\Cloud SDK\gcloud.cmd" compute db-1`, "win32", {})).toEqual({
    file: "cmd.exe",
    args: ["/d", "/s", "/c", String.raw`""C:\Cloud SDK\gcloud.cmd" compute db-1"`],
  });
});

it.each(["nc %x", "nc %"])("names the line of the invalid token in %s", (template) => {
  const hop = resolveLogin(
    { desktop: { homeDirectory: "/", user: "ops", environment: {} }, blocks: [] },
    { host: "db" },
  );
  expect(() => expandProxyCommand({ template, alias: "db", where: "config:3" }, hop)).toThrow(
    /config:3.*token-unknown/,
  );
});
