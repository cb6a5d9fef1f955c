import { createMessage } from "../../../../contract/i18n/message";
import { toRemarks, type RebootRemark } from "../../api/reboot";
import { listHostPaths } from "../investigate/path-state";
import { listKnownConfigurationErrors } from "./configuration";

/** Each tablespace is a link in pg_tblspc, and the check of mounts follows a directory's links. */
export function listTablespaceDirectories({
  memberConfig: { settings },
}: {
  readonly memberConfig: { readonly settings: Readonly<Record<"control" | "account" | "dataDirectory", string>> };
}): readonly string[] {
  return settings.dataDirectory === "" ? [] : listHostPaths(settings, [`${settings.dataDirectory}/pg_tblspc`]);
}

/** Only the running server can parse pg_hba.conf. */
export function remarkOnConfiguration(
  ...[engine, server]: Parameters<typeof listKnownConfigurationErrors>
): readonly RebootRemark[] {
  return server.configurationErrors.kind === "value"
    ? toRemarks("start-fails", ...listKnownConfigurationErrors(engine, server))
    : toRemarks(
        "unread",
        createMessage("safety/start.configuration-unread", { member: server.member }),
        server.configurationErrors.reason,
      );
}
