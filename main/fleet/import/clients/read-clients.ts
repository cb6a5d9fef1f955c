import type { SshClientFormat } from "../../../../contract/model/hosts";
import { sshClientFormats } from "../../../../contract/model/choices";
import { ImportLimitError, limitMatches } from "../budget";
import { createFailedImport, createImportProblem, type ParsedHosts } from "../parse-result";
import { hostLimit, maxHostRows } from "../tables/table-hosts";
import type { ClientFile, ClientReader } from "./connection";
import { mobaXterm, putty, remmina, winScp, xshell } from "./ini-clients";
import { electerm, finalShell, tabby, windTerm } from "./json-clients";
import { convertConnections } from "./to-hosts";
import { mRemoteNg, secureCrt, superPutty } from "./xml-clients";

const readers: Readonly<Record<SshClientFormat, ClientReader>> = {
  putty,
  mobaxterm: mobaXterm,
  xshell,
  securecrt: secureCrt,
  finalshell: finalShell,
  winscp: winScp,
  mremoteng: mRemoteNg,
  superputty: superPutty,
  tabby,
  windterm: windTerm,
  electerm,
  remmina,
};

export function isSshClientFormat(format: string | null): format is SshClientFormat {
  return sshClientFormats.some((one) => one === format);
}

export function detectSshClient(files: readonly Pick<ClientFile, "text">[]): SshClientFormat | null {
  return sshClientFormats.find((format) => files.some(({ text }) => readers[format].signature.test(text))) ?? null;
}

/** Reads the saved connections of an SSH client. Throws `ImportLimitError` if there are too many. */
export function readClientHosts(format: SshClientFormat, files: readonly ClientFile[], source: string): ParsedHosts {
  const reader = readers[format];
  const at = { file: source, line: null };
  const isOwn = ({ text }: ClientFile): boolean => files.length === 1 || reader.signature.test(text);
  if (reader.entry !== undefined) for (const { text } of files) limitMatches(text, reader.entry, hostLimit);
  try {
    const connections = reader.read(
      files.filter(isOwn),
      files.filter((file) => !isOwn(file)),
    );
    if (connections.length > maxHostRows) throw new ImportLimitError(hostLimit);
    return connections.length === 0
      ? createFailedImport(createImportProblem(at, "import/no-connections"))
      : convertConnections(connections, source);
  } catch (error) {
    // The parser's own message is left out, because it quotes the file, which may hold passwords.
    if (error instanceof SyntaxError) return createFailedImport(createImportProblem(at, "import/client-file-broken"));
    throw error;
  }
}
