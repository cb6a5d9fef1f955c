// A server keeps writing to a file that it has open, even after a tool that ran as root has taken the file from its account.
import { createMessage } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { bindArguments, loadScript } from "../../../remote/ssh/script";
import { toRemarks, type RebootRemark } from "../../api/reboot";
import type { PlanLookup } from "../../api/recovery";
import { isInContainer, readOnHost, type FileOwningServer } from "../start/server-files/read";

const script = loadScript(new URL("./open-files.sh", import.meta.url));

/** Finds the data files that the server writes now, and could not open at its next start. */
export function inspectOpenFiles(
  server: FileOwningServer & { readonly member: string },
  pid: number,
  dataDirectories: readonly string[],
  lookUp: PlanLookup,
): readonly RebootRemark[] {
  const { member, memberConfig } = server;
  const { account } = memberConfig.settings;
  // The entry script of an image usually sets the owner itself.
  if (dataDirectories.length === 0 || isInContainer(server)) return [];
  const text = readOnHost(server, lookUp, bindArguments(script, [String(pid)]), [account]);
  // The kernel hides the descriptors of a process that has changed its account or holds capabilities.
  if (typeof text !== "string") return toRemarks("limit", createMessage("prediction/boot.owners-unread", { member }));
  const files = parseWrittenFiles(text).filter((path) =>
    dataDirectories.some((directory) => path.startsWith(directory)),
  );
  if (files.length === 0) return [];
  return toRemarks(
    "start-fails",
    createMessage("prediction/boot.unwritable", { member, account, files: formatNameList(files) }),
  );
}

// lrwx------ 1 etcd etcd 64 Dec 31 14:40 8 -> /var/lib/etcd/default/member/snap/db
function parseWrittenFiles(text: string): readonly string[] {
  const paths = [...text.matchAll(/^l.w.*? -> (\/.*)$/gm)].map(([, path = ""]) => path);
  return [...new Set(paths)].filter((path) => !path.endsWith(" (deleted)"));
}
