/** Everything the command line can do; the app's own program tells by them that it is not to open a window. */
export const commands: readonly string[] = [
  ...["add", "discover", "doctor", "login", "check", "may-stop", "maintenance", "report", "list", "import"],
  ...["settings", "automatic", "certificates", "rename", "remove", "watch", "verify-audit", "help"],
];

const options = ["--help", "-h", "--version", "--language", "--data", "--ssh-config"];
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
