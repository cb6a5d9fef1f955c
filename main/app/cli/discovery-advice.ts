import { readFacts, type ErrorFacts, getNamedNode, readSubject } from "../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { isKnownMessageCode } from "./output";

export interface PasswordSources {
  readonly isTerminal: boolean;
  /** The password file that the environment names. */
  readonly path: string | null;
  readonly fileProblem: Message | null;
}

/**
 * Restates a problem of discovery with the step that solves it on the command line. The general texts refer to the
 * window, or to the settings of a cluster that is not saved yet. An engine words its own problem in the message `CODE.cli`.
 */
export function adviseCommandLine(problem: Message, sources: PasswordSources, clusterName: string): Message {
  const { code, facts } = problem;
  switch (code) {
    case "wire/password-missing":
      if (sources.isTerminal) return createMessage("cli/advice.password-not-entered", facts);
      return sources.fileProblem ?? createMessage("cli/advice.password-missing", facts);
    case "discover/password-rejected":
      return sources.isTerminal || sources.path === null
        ? createMessage("cli/advice.password-rejected", facts)
        : createMessage("cli/advice.file-password-rejected", { ...facts, path: sources.path });
    case "wire/client-certificate-missing":
      return createMessage("cli/advice.client-certificate", facts);
    case "ssh/host-key-unknown":
      return createMessage("cli/asked.host-key-unknown", facts);
    case "ssh/passphrase-missing":
    case "ssh/passphrase-wrong":
      return createMessage("cli/advice.passphrase", facts);
    case "ssh/login-cancelled":
    case "ssh/password-stopped":
      return createMessage(sources.isTerminal ? "cli/advice.ssh-user" : "cli/advice.ssh-password", facts);
    case "ssh/login-refused":
      // A server that gives its own reason, such as a locked account, is quoted by the general text.
      return /\w/.test(String(readFacts<ErrorFacts>(facts).said ?? ""))
        ? problem
        : createMessage("cli/advice.ssh-user", facts);
    case "ssh/unresolvable":
      return readSubject(facts).address === getNamedNode(facts)
        ? createMessage("cli/advice.host-unknown", facts)
        : problem;
    case "discover/address-unresolved":
      return createMessage("cli/advice.host-for", { ...facts, name: clusterName });
    default:
      return isKnownMessageCode(`${code}.cli`) ? { code: `${code}.cli`, facts } : problem;
  }
}
