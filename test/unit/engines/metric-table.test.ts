import { expect, it } from "vitest";
import { collectMetricTraits, createSource, listFigures } from "../../../main/engines/shared/views/metric-table";
import { notApplicable } from "../../../main/engines/shared/views/metric-values";

const evidence = { id: "h1/status" };
const answer = (value) => ({ status: { kind: "value", value, evidence } });
const fromStatus = createSource(({ status }) => status);
const table = {
  clients: { unit: "count", charted: true, notableRise: 5, traits: ["column"], read: fromStatus((one) => one.clients) },
  lag: {
    unit: "bytes",
    traits: ["column", "lag"],
    when: (_, { hasReplicas }) => hasReplicas,
    read: fromStatus((one) => one.lag),
  },
};
const listValues = (member) => listFigures("x", table, member, { hasReplicas: true }).map(({ figure }) => figure);

it("makes a figure of each row that applies, and keeps a zero", () => {
  expect(listFigures("x", table, answer({ clients: 0 }), { hasReplicas: false })).toEqual([
    {
      name: "x/figure.clients",
      figure: { state: "known", value: 0, unit: "count", evidence: evidence.id },
      charted: "count",
      notableRise: 5,
    },
  ]);
});

it("gives every metric of a failed reading its reason", () => {
  const reason = { code: "probe/timed-out", facts: {} };
  const missing = { state: "missing", reason, evidence: evidence.id };
  expect(listValues({ status: { kind: "failed", reason, evidence } })).toEqual([missing, missing]);
});

it("tells a value that was not reported from one that does not apply", () => {
  expect(listValues(answer({ lag: notApplicable("probe/no-limit") }))).toMatchObject([
    { state: "missing", reason: { code: "probe/not-told" } },
    { state: "none", reason: { code: "probe/no-limit" } },
  ]);
});

it("lists a row that several tables have once for each of its traits", () => {
  expect(collectMetricTraits(table, { lag: table.lag })).toEqual({
    column: ["figure.clients", "figure.lag"],
    lag: ["figure.lag"],
  });
});
