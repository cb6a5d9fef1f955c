// The server's files, and the checks that `findings.ts` uses.
import type { EngineDiagnostics, ServerFiles } from "../../../api/investigation";
import { checkExit } from "../../../shared/investigate/check-exit";
import { checkLinks } from "../../../shared/investigate/check-link";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { checkProcesses } from "../../../shared/investigate/check-process";
import { listExitChecks } from "../../../shared/process/exit-checks";
import type { EtcdMemberConfig, etcdSettings } from "../../settings";
import type { EtcdSnapshot } from "../../snapshot";
import { checkOwnClusterId, checkPeerLogs, listPeerLinks } from "./peers";

function listFiles({ settings: { dataDirectory, walDirectory } }: EtcdMemberConfig): ServerFiles {
  const inData = (path: string): string => (dataDirectory === "" ? "" : `${dataDirectory}/${path}`);
  return {
    directories: [
      { path: dataDirectory, content: "investigate/content.data" },
      { path: walDirectory || inData("member/wal"), content: "etcd/content.wal" },
      {
        path: inData("member/snap"),
        content: "investigate/content.data",
        entries: [{ pattern: /^db$/, content: "etcd/content.database" }],
      },
    ],
    configuration: [],
  };
}

const replace = ["etcd/replace-member"];
const exitCheck = checkExit({
  "etcd/log.cannot-load": replace,
  "etcd/log.data-missing": replace,
  "etcd/log.corrupt": replace,
  "etcd/log.removed": replace,
});
const exitChecks = listExitChecks<EtcdSnapshot>("etcd", [exitCheck]);

export const processCheck = checkProcesses<EtcdSnapshot>();
export const peerChecks = [checkLinks(listPeerLinks), checkPeerLogs, checkOwnClusterId];
export const slowDiskCheck = checkLogs({
  signs: [{ code: "etcd/cause.slow-disk", pattern: /slow fdatasync|sync duration of [\d.]+m?s, expected less than/ }],
});

export const etcdDiagnostics: EngineDiagnostics<typeof etcdSettings, EtcdSnapshot> = {
  exitChecks,
  listFiles,
};
