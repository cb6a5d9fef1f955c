import { createMessage } from "../../../../../contract/i18n/message";
import { ParseError, ValueUnavailableError, type Probe, type Reading } from "../../../../remote/probe/probe";
import type { LogDirectory } from "../../reading/parsers";
import { getLogDirectoryPaths, type KafkaMemberConfig } from "../../settings";

/** The disk of each log directory of a broker. */
export type LogDisks = readonly NonNullable<LogDirectory["disk"]>[];

/** Returns true if the broker's log directories work, but the broker does not report their disks. */
export const lacksDiskSizes = (directories: Reading<readonly LogDirectory[]>): boolean =>
  directories.kind === "value" && directories.value.every(({ disk, hasFailed }) => disk === null && !hasFailed);

/** Reads the disks with `df`, because brokers before Kafka 3.3 do not report their size. */
export function createDiskSpaceProbe(memberConfig: KafkaMemberConfig): Probe<LogDisks> {
  const paths = getLogDirectoryPaths(memberConfig);
  return {
    ask: { kind: "run", command: { argv: ["/bin/sh", "-c", 'df -Pk -- "$@"; echo end', "sh", ...paths] } },
    parse: (text) => {
      if (!text.trimEnd().endsWith("end")) throw new ParseError("the disk space", text);
      // Sample line: `/dev/vdb 263112772 12018700 83000000 13% /var/lib/kafka`
      const disks = [...text.matchAll(/\s(\d+)\s+\d+\s+(\d+)\s+\d+%\s/g)].map(([, totalKiB, freeKiB]) => ({
        totalBytes: Number(totalKiB) * 1024,
        freeBytes: Number(freeKiB) * 1024,
      }));
      if (disks.length === paths.length) return disks;
      throw new ValueUnavailableError(
        createMessage("kafka/df-failed", { member: memberConfig.member, paths: paths.join(", ") }),
      );
    },
    asked: "for-recoveries",
  };
}
