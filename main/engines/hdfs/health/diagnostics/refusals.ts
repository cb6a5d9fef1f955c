// The NameNode counts a refused call by its exception, and logs its path.
import { readFacts } from "../../../../../contract/i18n/facts";
import type { FailureFacts } from "../../../../../contract/model/finding-facts";
import type { Check } from "../../../api/investigation";
import { type LogSign, checkLogs } from "../../../shared/investigate/check-logs";
import { limitExceptions } from "../../reading/client-calls";
import type { HdfsSnapshot } from "../../snapshot";

const quotaSign: LogSign = {
  // `The NameSpace quota (directories and files) of directory /data/etl is exceeded`, `The DiskSpace quota of /data/etl is exceeded`
  pattern: /Space quota (?:\(directories and files\) of directory|of) (?<path>\/.{0,500}?) is exceeded/,
  code: "hdfs/cause.quota-exceeded",
};

const signsByException = new Map<string, LogSign>([
  [
    "AccessControlException",
    {
      // `Permission denied: user=etl, access=WRITE, inode="/data/etl":hdfs:supergroup:drwxr-xr-x`
      pattern: /Permission denied: user=(?<user>[^,\s]+), access=(?<access>\w+), inode="(?<path>[^"]+)"/,
      code: "hdfs/cause.call-denied",
    },
  ],
  [limitExceptions.names, quotaSign],
  [limitExceptions.space, quotaSign],
  [
    limitExceptions.items,
    { pattern: /The directory item limit of (?<path>\/.{0,500}?) is exceeded/, code: "hdfs/cause.directory-full" },
  ],
]);

/** Only the lines of the most frequent exception count, because a busy NameNode always logs some others. */
export const checkRefusedCalls: Check<HdfsSnapshot> = (inquiry) => {
  const exception = String(readFacts<FailureFacts>(inquiry.finding.facts).error).replaceAll(/\W/g, "");
  const sign = signsByException.get(exception);
  return checkLogs<HdfsSnapshot>({
    signs: sign === undefined ? [] : [sign],
    failure: new RegExp(`\\.${exception}\\b`),
  })(inquiry);
};
