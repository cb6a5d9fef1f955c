/**
 * Prefixes a command so that it runs in a new network namespace with only a loopback interface. A lab that it starts adds its own subnet,
 * and there is no other route. Discovery dials every address that a server reports, so without this a wrong address in a recipe could
 * reach another machine.
 */
export function isolateNetwork(command: readonly [string, ...string[]]): readonly [string, ...string[]] {
  if (!canIsolate()) return command;
  return ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh", ...command];
}

function canIsolate(): boolean {
  // A lab can start only as root on Linux. EVENKEEL_SITE selects a running lab, which is reachable only from the
  // caller's namespace.
  return process.platform === "linux" && process.getuid?.() === 0 && (process.env.EVENKEEL_SITE ?? "") === "";
}
