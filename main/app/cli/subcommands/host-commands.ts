import { resolve } from "node:path";
import {
  hostImportColumnTypes,
  importFormatSchema,
  type ImportColumnMapping,
  type ImportProblem,
} from "../../../../contract/model/hosts";
import type { SshLoginUpdate } from "../../../../contract/model/inventory";
import { createMessage } from "../../../../contract/i18n/message";
import { escapeInvisibleChars } from "../../../../contract/logic/escape-invisible";
import {
  sendCoreRequest,
  parseChoice,
  parseEncoding,
  rejectInvalidValue,
  resolveClusterId,
  failCommand,
} from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { describeImportFormat, formatImportDiff } from "../import-diff";
import { parsePort, parseTransport, transportsByOption } from "../login-options";
import { addTranslatedText } from "../output";

/**
 * Lists SSH logins and optionally changes them for one host or all hosts. An empty value restores the ssh_config
 * default.
 */
export const loginCommand: CliCommandUsingBackend = {
  name: "login",
  arguments: "[cluster] [host]",
  assumesOnlyCluster: true,
  options: ["user", "port", "transport", "relay", "no-relay"],
  examples: ["login orders", "login orders db-2 --user ops --port 2222", "login orders --relay"],
  access: "read",
  run: async (context, [name = "", host], { user, port, transport, relay }) => {
    const clusterId = await resolveClusterId(context, name);
    const change: SshLoginUpdate = {
      ...(user !== undefined && { user: user === "" ? null : user }),
      ...(port !== undefined && { port: port === "" ? null : parsePort(context, port) }),
      ...(transport !== undefined && { transport: parseTransport(context, transport) }),
      ...(relay !== undefined && { relay }),
    };
    const stored = await sendCoreRequest(context, "logins:read", { clusterId });
    const nodes = host === undefined ? stored.map(({ node }) => node) : [host];
    const isChange = Object.keys(change).length > 0;
    const now = isChange ? await sendCoreRequest(context, "logins:change", { clusterId, nodes, change }) : stored;
    const logins = now.map(({ node, login }) => ({
      node,
      host: login.host,
      user: login.user ?? null,
      port: login.port ?? null,
      transport: Object.keys(transportsByOption).find((one) => transportsByOption[one] === (login.transport ?? "auto")),
      relay: login.relay === true,
    }));
    context.data({ logins });
    for (const { relay: isRelayed, ...row } of logins)
      context.deps.out(
        [...Object.values(row), ...(isRelayed ? ["relay"] : [])]
          .map((value) => escapeInvisibleChars(String(value ?? "-")))
          .join("\t"),
      );
    return 0;
  },
};

/** Parses a `--column` value of the form COLUMN=MEANING. Throws UsageError if the value is invalid. */
function parseColumnChoice(text: string): ImportColumnMapping {
  const [, column, meaning] = /^(.{1,100})=(.*)$/.exec(text) ?? [];
  if (column === undefined || meaning === undefined) return rejectInvalidValue("--column", text, "cli/expected.column");
  return { column, meaning: parseChoice("--column", meaning, hostImportColumnTypes) };
}

export const importCommand: CliCommandUsingBackend = {
  name: "import",
  arguments: "<file>",
  options: ["as", "encoding", "column", "sheet", "accept"],
  examples: [
    "import hosts.ini",
    "import hosts.txt --as csv --encoding GBK --accept",
    "import servers.xlsx --column 2=address --column Owner=user",
  ],
  access: "read",
  createsDirectory: true,
  run: async (context, [path = ""], options) => {
    const { deps, translate } = context;
    const format = options.as === undefined ? null : parseChoice("--as", options.as, importFormatSchema.options);
    const columns = (options.column ?? []).map(parseColumnChoice);
    context.files.openPath = resolve(path);
    const preview =
      (await sendCoreRequest(context, "hosts:preview-import", {
        format,
        encoding: await parseEncoding(options.encoding),
        columns,
        sheets: [...(options.sheet ?? [])],
      })) ?? failCommand(context, createMessage("cli/no-file", { path }));
    const { added, changed, gone, unreadable, notTaken, unchangedCount, importId } = preview;
    for (const line of formatImportDiff(preview, translate)) deps.out(line);
    const removed = gone.filter(({ kept }) => kept === null).map(({ host }) => host.name);
    const changeCount = added.length + changed.length + removed.length;
    const isApplied = changeCount > 0 && options.accept === true;
    if (isApplied)
      deps.out(
        translate(
          createMessage("cli/imported", { ...(await sendCoreRequest(context, "hosts:accept-import", { importId })) }),
        ),
      );
    else if (changeCount > 0) deps.out(translate(createMessage("cli/import-waits")));
    // Print the detected file format last and to standard error, because scripts parse the import diff on standard
    // output.
    for (const line of describeImportFormat(preview, translate)) deps.err(line);
    const describe = ({ file, line, what }: ImportProblem): object => ({
      file,
      line,
      ...addTranslatedText(context, what),
    });
    context.data({
      ...{ format: preview.format, isApplied, removed, unchangedCount },
      encoding: preview.encoding,
      columns: preview.columns.map(({ heading, meaning }) => ({ heading, meaning })),
      sheets: preview.sheets,
      added: added.map(({ name, login, groups }) => ({ name, login, groups })),
      changed: changed.map(({ host, changes }) => ({ name: host.name, changes })),
      unreadable: unreadable.map(describe),
      ignored: notTaken.map(describe),
    });
    if (unreadable.length > 0) return changeCount + unchangedCount === 0 ? 3 : 1;
    return changeCount > 0 && !isApplied ? 1 : 0;
  },
};
