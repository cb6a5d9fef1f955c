import { expect, it } from "vitest";
import { listSuggestedActions } from "../../../../../contract/logic/suggested-actions";
import { patroni } from "../../../../../main/engines/postgresql/patroni";
import { postgresql } from "../../../../../main/engines/postgresql/replication";
import { assessCase } from "../../../../../tools/record/evaluate-case";

it.each([postgresql, patroni])("$id suggests no restart for the connections that a client holds", (engine) => {
  const { findings, recoveries } = engine.open((opened) => assessCase(opened, "connections-near-limit"));
  const finding = findings.find(({ code }) => code === `${engine.id}/ConnectionsNearLimit`)!;
  const restart = `${engine.id}/restart-server`;
  expect(recoveries.map(({ action }) => action)).toContain(restart);
  expect(listSuggestedActions(finding, findings, recoveries).map(({ action }) => action)).not.toContain(restart);
});
