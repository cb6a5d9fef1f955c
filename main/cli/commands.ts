/**
 * The first word of every command. The Electron entry point imports this list, without the command implementations, to
 * decide whether to open a window.
 */
export const commandNames: readonly string[] = [
  ...["status", "check", "report", "watch", "doctor", "actions", "recover", "failover", "switchover", "runs"],
  ...[
    "may-stop",
    "maintenance",
    "automatic",
    "alerts",
    "add",
    "discover",
    "list",
    "import",
    "login",
    "settings",
    "certificates",
  ],
  ...["rename", "remove", "preferences", "verify-audit", "completion", "help"],
];

const globalFlags = [
  "--help",
  "-h",
  "--version",
  "--language",
  "--data",
  "--ssh-config",
  "--accept-host-key",
  "--json",
  "--no-color",
];
const isOption = (one: string): boolean => globalFlags.includes(one.split("=")[0] ?? "");

/**
 * Returns the CLI command in the app's arguments, such as `report db --format pdf`, or null if a window should open. An
 * installed app also treats an unknown word as a mistyped command, because a monitoring plugin would mistake an opened
 * window for success.
 */
export function findCliCommand(args: readonly string[], isInstalled: boolean): readonly string[] | null {
  const at = args.findIndex((one) => isOption(one) || !one.startsWith("-"));
  const first = args[at] ?? "";
  const isCommand = isOption(first) || commandNames.includes(first) || (isInstalled && /^[a-z][a-z-]*$/i.test(first));
  return isCommand ? args.slice(at) : null;
}
