// The server's files, and the checks that `findings.ts` uses.
import { readFacts } from "../../../../../contract/i18n/facts";
import type { FailureFacts } from "../../../../../contract/model/finding-facts";
import type { Check, EngineDiagnostics, ServerFiles } from "../../../api/investigation";
import { checkEach, createCause, selectSubject } from "../../../shared/investigate/causes";
import { checkExit } from "../../../shared/investigate/check-exit";
import { checkServerDisk } from "../../../shared/investigate/check-server-disk";
import { listExitChecks } from "../../../shared/process/exit-checks";
import { findFullDisk } from "../../model/full-disk";
import { buildFieldLimitCommand, createMappedFieldsProbe } from "../../reading/mapped-fields";
import { buildLogin, type SearchMemberConfig, type searchSettings } from "../../settings";
import type { SearchSnapshot } from "../../snapshot";
import type { WatermarkFacts } from "../facts";

/** A document is refused as a whole, so an index stays this many fields below its limit. A string takes two. */
const fieldsPerDocument = 10;

function listFiles({ settings: { dataDirectory, configFile } }: SearchMemberConfig): ServerFiles {
  const heapDumps = { pattern: /\.hprof$/, content: "elasticsearch/content.heap-dumps" } as const;
  // Version 8 has no `nodes` directory between the data directory and `indices`.
  const shards = { pattern: /^(?:nodes|indices)$/, content: "elasticsearch/content.shards" } as const;
  return {
    directories: [{ path: dataDirectory, content: "investigate/content.data", entries: [shards, heapDumps] }],
    configuration: configFile === "" ? [] : [configFile, configFile.replace(/[^/]*$/, "jvm.options")],
  };
}

const exitChecks = listExitChecks<SearchSnapshot>("elasticsearch", [checkExit()]);

export const checkDisk: Check<SearchSnapshot> = (inquiry) =>
  checkEach(selectSubject(inquiry), (server) =>
    checkServerDisk(inquiry, server, [readFacts<WatermarkFacts>(inquiry.finding.facts).path ?? ""]),
  );

/** The server sets the block at the flood stage, and lifts it only below the high watermark. */
export const checkDiskBlock: Check<SearchSnapshot> = ({ snapshot }) => {
  const full = snapshot.nodes.filter((node) => (findFullDisk(snapshot, node)?.watermark ?? "low") !== "low");
  const members = full.map(({ member }) => member).join(", ");
  const cause =
    full.length > 0
      ? createCause("elasticsearch/cause.disk-still-full", { members }, { recoveries: [] })
      : createCause("elasticsearch/cause.block-left", {});
  return Promise.resolve({ causes: [cause] });
};

/** The poll counts the fields only once a minute, and an index can fill up sooner. */
export const checkUnindexedWrites: Check<SearchSnapshot> = async ({
  finding: { facts },
  snapshot: { master },
  read,
}) => {
  // The server has a name for every other failure.
  if (readFacts<FailureFacts>(facts).error !== "assess/error.unnamed") return {};
  const mismatch = createCause("elasticsearch/cause.writes-refused", facts);
  if (master === null) return { causes: [mismatch] };
  const probe = createMappedFieldsProbe(buildLogin(master.memberConfig.settings), () => undefined);
  const fields = await read(master.node, probe);
  if (fields.kind !== "value") return { causes: [mismatch], unread: [fields.reason] };
  const full = fields.value.indices.find(({ fieldCount, limit }) => fieldCount >= limit - fieldsPerDocument);
  if (full === undefined) return { causes: [mismatch] };
  const { index, fieldCount, limit } = full;
  const params = { index, fieldCount, limit, command: buildFieldLimitCommand(full) };
  // No counter says which index refuses the documents.
  return { causes: [createCause("elasticsearch/cause.fields-used-up", params, { certainty: "likely" })] };
};

export const searchDiagnostics: EngineDiagnostics<typeof searchSettings, SearchSnapshot> = {
  exitChecks,
  listFiles,
};
