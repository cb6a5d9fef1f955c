import { expect, it } from "vitest";
import { assessAltered } from "../../../support/altered";

it.each([
  ["the whole server", "t", "critical"],
  ["Evenkeel's role or database", "f", "degraded"],
])("a primary whose sessions start read-only for %s", (_, forAll, level) => {
  const { findings } = assessAltered("postgresql", "starts-read-only", (raw) =>
    raw.replace('"starts_read_only"', `"read_only_for_all":"${forAll}",$&`),
  );
  expect(findings.find(({ code }) => code === "postgresql/StartsReadOnly")).toMatchObject({ level });
});
