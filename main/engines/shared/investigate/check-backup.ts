// Says why a backup that a systemd timer started has failed. Other tools' errors are in the finding itself.
import { readFacts } from "../../../../contract/i18n/facts";
import type { BackupFacts, BackupStateFacts } from "../../../../contract/model/finding-facts";
import { ParseError, type Probe } from "../../../remote/probe/probe";
import type { CheckResult, Inquiry } from "../../api/investigation";
import { quoteLine } from "./causes";
import { explainSystemError } from "./system-errors";
import { isServiceManagerLine, splitIntoRuns } from "../../../../contract/logic/log-entries";

const maxOutputLines = 5;

/** A timer starts the service of its own name, unless it names another. That journal is then empty, and proves nothing. */
export async function checkBackupJob(inquiry: Inquiry<unknown>): Promise<CheckResult> {
  const { label, node } = readFacts<BackupFacts & BackupStateFacts>(inquiry.finding.facts);
  const name = /^([\w@.:-]+)\.timer$/.exec(String(label))?.[1];
  const server = inquiry.servers.find((one) => one.node === node && one.isReachable);
  if (name === undefined || server === undefined) return {};
  const { lines, problem } = await inquiry.readLog(server, { kind: "journal", unit: `${name}.service` });
  if (problem !== null) return { unread: [problem] };
  const lastRun = splitIntoRuns(lines).at(-1) ?? [];
  const output = lastRun.filter((line) => !isServiceManagerLine(line)).slice(-maxOutputLines);
  const account = await inquiry.read(server.node, createAccountProbe(`${name}.service`));
  // The job has an account of its own, and the server's directories are not its own.
  const job = {
    ...server,
    member: name,
    account: account.kind === "value" ? account.value : "",
    control: "",
    files: { directories: [], configuration: [] },
  };
  const cause = await explainSystemError(inquiry, job, output);
  return cause === null ? { lastErrors: output.slice(-2).map(quoteLine) } : { causes: [cause] };
}

/** Parses `User=postgres`. A unit without a user runs as root. */
function createAccountProbe(unit: string): Probe<string> {
  return {
    ask: { kind: "run", command: { argv: ["systemctl", "show", "-p", "User", "--", unit] } },
    parse: (text) => {
      const user = /^User=(.*)$/m.exec(text)?.[1];
      if (user === undefined) throw new ParseError("the account of the backup's unit", text);
      return user === "" ? "root" : user;
    },
  };
}
