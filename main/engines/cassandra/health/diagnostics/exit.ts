// Says why a Cassandra node has exited.
import type { Cause } from "../../../../../contract/model/diagnosis";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { checkEach, createCause, selectSubject } from "../../../shared/investigate/causes";
import { checkExit } from "../../../shared/investigate/check-exit";
import { checkLog, type LogSign } from "../../../shared/investigate/check-logs";
import { checkPaths, listDirectories } from "../../../shared/investigate/check-paths";
import { listHostPaths } from "../../../shared/investigate/path-state";
import { refineCauses } from "../../../shared/investigate/refine";
import { findDowntimeBeyondGcGrace } from "../../model/downtime";
import { findNode, type CassandraSnapshot } from "../../snapshot";
import { listExitChecks } from "../../../shared/process/exit-checks";
import { checkLinkToRing } from "./gossip";

const withoutRecovery = (): Partial<Cause> => ({ recoveries: [] });

/** Each of these ends the start at once. */
const refusedStartSigns: readonly LogSign[] = [
  {
    code: "cassandra/cause.cluster-name",
    pattern: /Saved cluster name (?<saved>.{1,200}?) != configured name (?<configured>.{1,200})/,
    describe: withoutRecovery,
  },
  {
    code: "cassandra/cause.location",
    pattern:
      /snitch's (?:data center|rack) \((?<configured>.{1,100}?)\) differs from previous (?:data center|rack) \((?<saved>.{1,100}?)\)/,
    describe: withoutRecovery,
  },
  {
    code: "cassandra/cause.token-count",
    pattern: /Cannot change the number of tokens from (?<saved>\d+) to (?<configured>\d+)/,
    describe: withoutRecovery,
  },
];

function checkRefusedStart(inquiry: Inquiry<CassandraSnapshot>): Promise<CheckResult> {
  return checkEach(selectSubject(inquiry), async (server) => {
    const { causes = [] } = await checkLog(inquiry, server, { signs: refusedStartSigns, isLoggedOnce: true });
    return { causes };
  });
}

/**
 * The error has the segment's path or only its name. A start lists the paths in an earlier line:
 * ```
 * CommitLog.java:191 - Replaying /var/lib/cassandra/commitlog/CommitLog-7-1708329368008.log
 * CommitLogReadException: Mutation checksum failure at 3984 in Next section at 600 in CommitLog-7-1708329368008.log
 * ```
 */
async function nameDamagedSegment(
  { readLog }: Inquiry<CassandraSnapshot>,
  server: InvestigatedServer,
): Promise<CheckResult> {
  const texts = (await readLog(server)).lines.map(({ text }) => text);
  const error = texts.findLast((text) => /CommitLog(?:Read|Replay)Exception.{0,600}CommitLog-\d/.test(text));
  const name = /CommitLog-\d+-\d+\.log/.exec(error ?? "")?.[0];
  if (name === undefined) return {};
  const words = texts.filter((text) => text.includes(name)).flatMap((text) => text.split(/[\s,]+/));
  const [path] = listHostPaths(
    server,
    words.filter((word) => word.endsWith(`/${name}`)),
  );
  if (path === undefined) return {};
  // Cassandra replays only the files whose names end in `.log`.
  const commands = [{ node: server.node, text: quoteShellArgs(["mv", path, `${path}.damaged`]) }];
  const facts = { member: server.member, path };
  return { causes: [createCause("cassandra/cause.damaged-segment", facts, { commands, recoveries: [] })] };
}

/** Whatever stopped the node, it must not start with its old data after this long. */
function checkDowntime({ snapshot, finding: { subject } }: Inquiry<CassandraSnapshot>): Promise<CheckResult> {
  const node = subject.kind === "member" ? findNode(snapshot, subject.member) : null;
  const downtime = node === null ? null : findDowntimeBeyondGcGrace(snapshot, node);
  if (downtime === null) return Promise.resolve({});
  const recoveries = [{ action: "cassandra/replace-node", target: downtime.member }];
  return Promise.resolve({ causes: [createCause("cassandra/cause.down-too-long", { ...downtime }, { recoveries })] });
}

/** Cassandra tests its directories at the start, and reports a failure without the operating system's error. */
function checkOwnDirectories(inquiry: Inquiry<CassandraSnapshot>, server: InvestigatedServer): Promise<CheckResult> {
  return checkPaths(inquiry, server, listDirectories(server));
}

export const exitChecks: readonly Check<CassandraSnapshot>[] = [
  checkDowntime,
  ...listExitChecks<CassandraSnapshot>(
    "cassandra",
    [
      checkRefusedStart,
      refineCauses<CassandraSnapshot>(checkExit({ "cassandra/log.address-taken": ["cassandra/replace-node"] }), {
        "cassandra/log.commit-log-damaged": nameDamagedSegment,
        "cassandra/log.no-seeds": checkLinkToRing,
        "cassandra/log.file-denied": checkOwnDirectories,
        "cassandra/log.start-refused": checkOwnDirectories,
      }),
    ],
    { announcements: ["cassandra/log.start-refused"] },
  ),
];
