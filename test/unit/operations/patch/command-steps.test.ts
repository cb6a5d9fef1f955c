import { expect, it } from "vitest";
import { buildCommandStep, hasMisplacedReboot, splitOffReboot } from "../../../../main/operations/patch/command-steps";

const buildCommand = (text) => buildCommandStep({ node: "a", postconditions: [] }, text).effect.command;

it("prepares a command for a package manager", () => {
  const script = expect.stringMatching(
    /noninteractive.*ZYPP_LOCK_TIMEOUT=1800.*DPkg::Lock::Timeout "1800".*; upgrade$/,
  );
  expect(buildCommand("upgrade")).toMatchObject({ argv: ["/bin/sh", "-ec", script], isUserWritten: true });
});

it("makes apt fail without its mirrors, wait for its daily jobs and create no PostgreSQL cluster", () => {
  expect(buildCommand("apt-get update").argv.at(-1)).toMatch(
    /Error-Mode "any".*daily_lock.*create_main_cluster = false.*\napt-get update$/s,
  );
});

it.each([
  ["reboot", "", "reboot"],
  ["apt-get -y upgrade\nsystemctl reboot", "apt-get -y upgrade", "systemctl reboot"],
  ["true # later; reboot", "true # later; reboot", ""],
  ["echo reboot", "echo reboot", ""],
])("splits only a trailing reboot into a separate step: %j", (command, before, reboot) => {
  expect(splitOffReboot(command)).toEqual({ before, reboot });
});

it.each([
  ["needs-restarting -r || reboot", true],
  ["reboot # kernel", true],
  ["[ -f /run/reboot-required ] || exit 0\nreboot", true],
  ["rm /run/reboot-required || exit 1\nreboot", false],
])("finds a reboot that would not be waited for: %j", (command, isMisplaced) => {
  expect(hasMisplacedReboot(command)).toBe(isMisplaced);
});
