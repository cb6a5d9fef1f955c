/** The first word of every command. The app's program imports this, and not the commands, to decide whether to open a window. */
export const commands: readonly string[] = [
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

const options = [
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
const isOption = (one: string): boolean => options.includes(one.split("=")[0] ?? "");

/**
 * Pure. The command the app's program was started with, such as `report db --format pdf`; null where a window is to be opened. Of an installed app
 * any other word is a command too, one that is mistyped: a monitoring plugin would take an open window for a good end.
 */
export function commandIn(args: readonly string[], isInstalled: boolean): readonly string[] | null {
  const at = args.findIndex((one) => isOption(one) || !one.startsWith("-"));
  const first = args[at] ?? "";
  const isMeant = isOption(first) || commands.includes(first) || (isInstalled && /^[a-z][a-z-]*$/i.test(first));
  return isMeant ? args.slice(at) : null;
}
