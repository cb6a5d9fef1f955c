import { createMessage } from "../../../../../contract/i18n/message";
import { toRemarks, type RebootRemark } from "../../../api/reboot";
import { listHostPaths } from "../../../shared/investigate/path-state";
import type { Reading } from "../../../../remote/probe/probe";

/** Each tablespace is a link in pg_tblspc, and the check of mounts follows a directory's links. */
export function listTablespaceDirectories({
  memberConfig: { settings },
}: {
  readonly memberConfig: { readonly settings: Readonly<Record<"control" | "account" | "dataDirectory", string>> };
}): readonly string[] {
  return settings.dataDirectory === "" ? [] : listHostPaths(settings, [`${settings.dataDirectory}/pg_tblspc`]);
}

/** Only the running server can parse pg_hba.conf. The errors that it reports are a finding. */
export function remarkOnConfiguration({
  member,
  configurationErrors,
}: {
  readonly member: string;
  readonly configurationErrors: Reading<unknown>;
}): readonly RebootRemark[] {
  if (configurationErrors.kind === "value") return [];
  return toRemarks("unread", createMessage("prediction/boot.views-unread", { member }));
}
