import { expect, it } from "vitest";
import { assessAltered, listFindingCodes, listOfferedActions } from "../../../../support/altered";

function assessDelayed({ waitCount, isStreaming }) {
  const columns = `"apply_delay":"1h","delay_waits":"${waitCount}","in_recovery"`;
  return assessAltered("patroni", "healthy-with-settings", (raw, probe, member) => {
    if (probe === "status" && !isStreaming) return raw.replace('"application_name": "t3"', '"application_name": "xx"');
    return probe === "server" && member === "t3" ? raw.replace('"in_recovery"', columns) : raw;
  });
}

it.each([
  [1, "patroni/DelayedStandbyWaits"],
  [0, "patroni/NotStreaming"],
])("a delayed standby that does not stream, and holds %i commits back, has %s", (waitCount, wanted) => {
  const codes = listFindingCodes(assessDelayed({ waitCount, isStreaming: false }));
  expect(codes.filter((code) => /Waits|NotStreaming/.test(code))).toEqual([wanted]);
});

it("a delayed standby is no successor, although it lacks the tag nofailover", () => {
  const offers = listOfferedActions(assessDelayed({ waitCount: 0, isStreaming: true }));
  expect(offers.filter((one) => one.startsWith("patroni/switchover"))).toEqual(["patroni/switchover t2"]);
});
