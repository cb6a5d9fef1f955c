import { createMessage, type Message } from "../../../../contract/i18n/message";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { SettingChange, SettingFix } from "../../shared/verify/api";
import { correctInFile, formatYamlLine } from "../../shared/verify/instructions";
import type { EtcdMember } from "../snapshot";

/** Where a running member took its options from. */
export interface OptionOrigins {
  readonly file: string | undefined;
  readonly flags: readonly string[];
  readonly variables: readonly string[];
}

/** etcd refuses to start with both a flag and a variable for one option, so an option stays where it is. */
export function correctOption(
  { node, memberConfig }: EtcdMember,
  change: SettingChange,
  { file, flags, variables }: OptionOrigins,
): SettingFix | Message {
  if (file !== undefined || change.isInFile) return correctInFile(node, file ?? null, change, formatYamlLine);
  const { setting, value } = change;
  const isFlag =
    flags.includes(setting) || (!variables.includes(setting) && memberConfig.settings.configuredBy === "arguments");
  const name = isFlag ? `--${setting}` : `ETCD_${setting.toUpperCase().replaceAll("-", "_")}`;
  const place = createMessage(value === null ? "verify/place.launch-remove" : "verify/place.launch-set", {
    nodes: node,
    where: isFlag ? "arguments" : "environment",
  });
  const text = value === null ? name : `${name}=${quoteShellArgs([value])}`;
  return { steps: [{ nodes: [node], place, text }], needsRestart: true };
}
