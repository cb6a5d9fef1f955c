import { createMessage } from "../../../../contract/i18n/message";
import type { Guide } from "../../../../contract/model/verification";
import { quoteMysqlIdentifier } from "../../../remote/probe/parse/mysql-quote";
import { buildHostOrContainerCommand } from "../../shared/control/container";
import { parseServiceControl } from "../../shared/control/service-control";
import type { CopyDifference } from "../../shared/verify/api";
import { compareListings, formatCommandLine } from "../../shared/verify/instructions";
import { getMember, readCopies } from "../../shared/verify/units";
import type { RunningServer } from "../snapshot";
import { buildRowHash } from "./row-sql";
import { findRowKey, quoteTable, readDefinition, type TableContext } from "./table-chunks";

/** Connects as Evenkeel does. MariaDB's client has had its own name since 10.5. */
function buildClientLine({ memberConfig, memberState }: RunningServer, statement: string): string {
  const { socket, host, port, user, usesPassword, peerAccount, control } = memberConfig.settings;
  const { flavor, version } = memberState.state;
  const argv = [
    flavor === "mariadb" && !/^(5|10\.[0-4])\./.test(version) ? "mariadb" : "mysql",
    ...(socket === "" ? ["--protocol", "tcp", "-h", host, "-P", String(port)] : ["-S", socket]),
    ...["-u", user, ...(usesPassword ? ["-p"] : [])],
    ...["--batch", "--quick", "--binary-as-hex", "--default-character-set", "utf8mb4", "-e", statement],
  ] as const;
  return formatCommandLine(
    socket === "" ? { argv } : buildHostOrContainerCommand(parseServiceControl(control), peerAccount, argv, "running"),
  );
}

export async function buildRowGuide(context: TableContext, { member, peer }: CopyDifference): Promise<Guide> {
  const definitions = await readCopies([member, peer], (one) => readDefinition(context, one));
  const definition = definitions.get(peer);
  const table = quoteTable(context.table);
  const compare = (content: "definition" | "whole-rows" | "row-keys", statement: string, filter = ""): Guide => {
    const list = (server: RunningServer) => ({ ...server, command: buildClientLine(server, statement) + filter });
    return compareListings(
      createMessage(`verify/guide.${content}`),
      list(getMember(context.servers, member)),
      list(getMember(context.servers, peer)),
    );
  };
  if (definition == null || JSON.stringify(definition) !== JSON.stringify(definitions.get(member)))
    return compare("definition", `SHOW CREATE TABLE ${table}`, String.raw` | sed 's/\\n/\n/g'`);
  const key = findRowKey(definition)
    ?.map(({ name }) => quoteMysqlIdentifier(name))
    .join(", ");
  const select = `SET time_zone = '+00:00'; SELECT ${key ?? "*"}, ${buildRowHash(definition.columns, 0)} AS row_hash FROM ${table}`;
  return key === undefined
    ? compare("whole-rows", select, " | LC_ALL=C sort")
    : compare("row-keys", `${select} ORDER BY ${key}`);
}
