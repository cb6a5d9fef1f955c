// Keeps what every recording sends and leaves in the history, so that a change of the rules shows in a diff.
// `npx vitest run test/unit/monitor/problems/recorded-alerts.test.ts --update` rewrites the files in `alerts`.
import { expect, it } from "vitest";
import { listCaseNames } from "../../../../tools/record/case";
import { engines } from "../../../../tools/setup/all-engines";
import { addFindings, readState, startFakeWatch, startMs } from "../../../support/fake-watch";
import { listServerFaults } from "../../../support/recorded-faults";

const faultSeconds = 150;
const shorten = (code) => code.split("/")[1];
const nameAlert = ({ level, code, subject }) => `${level} ${shorten(code)}${subject && ` ${subject}`}`;

function watchState(state) {
  const watch = startFakeWatch();
  watch.pass(faultSeconds, state);
  return watch;
}

function describeCase(engineId, name) {
  const watch = watchState(readState(`${engineId}/${name}`));
  const alerts = watch.listFired().map((one) => `${nameAlert(one)} after ${(one.at - startMs) / 1_000} s`);
  const incidents = watch.listIncidents().map(({ severity, cause }) => `${severity} incident ${cause?.code ?? ""}`);
  return alerts.length + incidents.length === 0 ? [] : `${name}: ${[...alerts, ...incidents].join("; ").trim()}`;
}

/** Describes only a pair that sends something else than its two faults do alone. */
function describePair(engineId, first, second) {
  const send = (state) => watchState(state).listFired().map(nameAlert);
  const alone = [...send(first.state), ...send(second.state).filter((one) => one.includes(` ${second.member}`))];
  const together = send(addFindings(first.state, second.findings));
  const differences = [
    ...alone.filter((one) => !together.includes(one)).map((one) => `no ${one}`),
    ...together.filter((one) => !alone.includes(one)).map((one) => `also ${one}`),
  ];
  return differences.length === 0 ? [] : `${first.name} + ${second.name}: ${differences.join("; ")}`;
}

function listPairs(faults) {
  const fit = (first, second) =>
    first.member !== second.member && first.state.assessment.members.some(({ member }) => member === second.member);
  return faults.flatMap((first, at) =>
    faults.slice(at + 1).flatMap((second) => (fit(first, second) ? [[first, second]] : [])),
  );
}

it.each(engines.map(({ id }) => id))("%s sends the recorded alerts", async (engineId) => {
  const cases = listCaseNames(engineId).flatMap((name) => describeCase(engineId, name));
  const pairs = listPairs(listServerFaults(engineId)).flatMap((pair) => describePair(engineId, ...pair));
  await expect(`${[...cases, "", ...pairs].join("\n").trim()}\n`).toMatchFileSnapshot(`./alerts/${engineId}.txt`);
});
