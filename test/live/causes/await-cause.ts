import { expect } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { getDiagnosis, listRepairs } from "../../../contract/logic/diagnoses";
import { getFindingMessage, listDistinctRootCauses } from "../../../contract/logic/findings";
import { listBreakdowns } from "../../../contract/logic/parts";
import { catalogues } from "../../../main/catalogue";
import "../../../tools/setup/all-engines";

const has = (code) => code in catalogues.en;
const format = (message) => formatMessage(catalogues.en, "en", message);
const isDoubtAboutProcess = ({ diagnosis, reason }) =>
  diagnosis?.explainsDoubt && !reason?.code.endsWith("/port-without-process");

/** Polls and investigates, and returns what an operator is shown: each root finding with its cause and repair. */
async function readDiagnoses(app) {
  const { clusterId } = await app.read();
  const investigated = await app.ask("findings:investigate", { clusterId, maxAgeMs: 0 });
  // A starting server's fault shows before it exits, and a test's next step relies on that exit.
  const findings = investigated.map((one) => (isDoubtAboutProcess(one) ? { ...one, diagnosis: undefined } : one));
  return listDistinctRootCauses(findings).map((finding) => {
    const diagnosis = getDiagnosis(finding, findings);
    const { causes = [], lastErrors = [], ruledOut = [], unread = [] } = diagnosis ?? {};
    return {
      finding: format(getFindingMessage(finding, has)),
      codes: causes.map(({ message }) => message.code),
      cause: causes.map(({ message }) => format(message)).join(" "),
      quotes: [...causes.flatMap(({ quotes }) => quotes), ...lastErrors].map(({ text }) => text),
      repair: listRepairs(finding, diagnosis, has).map(format).join(" "),
      commands: causes.flatMap(({ commands }) => commands),
      largest: listBreakdowns(finding, findings).flatMap(({ parts = [] }) => parts.slice(0, 1).map(({ name }) => name)),
      notes: [...ruledOut, ...unread].map(format),
    };
  });
}

/** Waits until a finding is shown with the cause `code`, and returns it. A failure prints what was shown instead. */
export async function awaitCause(app, code, timeout = 60_000) {
  let shown = [];
  await expect
    .poll(async () => JSON.stringify((shown = await readDiagnoses(app)), null, 1), { timeout, interval: 2_000 })
    .toContain(`"${code}"`);
  if (process.env.EVENKEEL_SHOW_CAUSES) console.log(JSON.stringify(shown, null, 1));
  return shown.find(({ codes }) => codes.includes(code));
}
