import type { Check, EngineDiagnostics, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { selectNamedIn } from "../../../shared/investigate/causes";
import { checkExit } from "../../../shared/investigate/check-exit";
import { checkLinks } from "../../../shared/investigate/check-link";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { checkDirectories } from "../../../shared/investigate/check-paths";
import { refineCauses } from "../../../shared/investigate/refine";
import { listExitChecks } from "../../../shared/process/exit-checks";
import { explainBinaryLogs, listMysqlFiles } from "./disk";
import { explainUnknownOption } from "./start-refusal";
import { listSubjectLinks, listTestedLinks } from "./threads";
import { listLinks } from "../../model/lag";
import type { mysqlSettings } from "../../settings";
import { findSolePrimary, type MysqlSnapshot } from "../../snapshot";

type MysqlCheck = Check<MysqlSnapshot>;

const checkSourceLink = checkLinks<MysqlSnapshot>((inquiry) => listTestedLinks(listSubjectLinks(inquiry)));

/** Whatever keeps a replica from an address that is not the primary's own, following the primary may cure it. */
export const checkLostSource: MysqlCheck = async (inquiry) => {
  const result = await checkSourceLink(inquiry);
  const [link] = listSubjectLinks(inquiry);
  const primary = findSolePrimary(inquiry.snapshot);
  if (link === undefined || link.channel.sourceHost === primary?.memberConfig.settings.peerHost) return result;
  const recoveries = [{ action: "mysql/point-at-primary", target: link.replica.member }];
  return { ...result, causes: (result.causes ?? []).map((cause) => ({ ...cause, recoveries })) };
};

function selectReplicas({ servers }: Inquiry<unknown>): readonly InvestigatedServer[] {
  return servers.filter(({ leads, isStopped }) => !leads && !isStopped);
}

const exitChecks = listExitChecks<MysqlSnapshot>("mysql", [
  refineCauses(checkExit({ "mysql/log.cannot-load": ["mysql/rebuild-from-primary"] }), {
    "mysql/log.bad-configuration": explainUnknownOption,
  }),
]);
export const acknowledgementChecks: readonly MysqlCheck[] = [
  checkLinks(({ snapshot }) => listTestedLinks(listLinks(snapshot))),
  checkDirectories(selectReplicas),
];
export const receiverChecks: readonly MysqlCheck[] = [checkSourceLink, checkDirectories(selectNamedIn("source"))];
export const memberChecks: readonly MysqlCheck[] = [
  checkDirectories(),
  checkLogs({
    signs: [
      {
        code: "mysql/cause.member-diverged",
        pattern:
          /has more executed transactions than those present in the group|Inconsistency detected|Node consistency compromised/,
      },
    ],
    failure:
      /Member was expelled|not able to reach a majority|Received NON-PRIMARY|failed to reach primary view|SST (?:script aborted|failed)|State transfer .{0,80}failed/,
    isLoggedOnce: true,
  }),
];

export const mysqlDiagnostics: EngineDiagnostics<typeof mysqlSettings, MysqlSnapshot> = {
  exitChecks,
  listFiles: listMysqlFiles,
  explainContent: explainBinaryLogs,
};
