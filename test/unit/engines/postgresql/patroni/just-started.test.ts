import { expect, it } from "vitest";
import { assessAltered } from "../../../../support/altered";

/** In the recording, t3 is stuck on the old timeline, and the leader t1 last reached the DCS at 21:17:26. */
function listBlockers({ leaderStart = "21:16:18", promotion = "21:16:30", uptime = "200.00" }) {
  const { recoveries } = assessAltered("patroni", "replica-stuck", (raw, probe, member) => {
    if (probe === "status" && member === "t1") return raw.replace("21:16:18", leaderStart);
    if (probe === "history") return raw.replace(/T\d\d:\d\d:\d\d/, `T${promotion}`);
    return probe === "liveness" ? raw.replace(/uptime \S+/, `uptime ${uptime}`) : raw;
  });
  const { targets } = recoveries.find(({ action }) => action === "patroni/reinitialize");
  return targets.map(({ target, objections }) => [target, ...objections.map(({ code }) => code)].join(" "));
}

it("offers to reinitialize a replica that has had time to recover", () => {
  expect(listBlockers({})).toEqual(["t2", "t3"]);
});

it.each([
  [{ leaderStart: "21:17:20" }, "patroni/leader-just-started"],
  [{ promotion: "21:17:20" }, "patroni/leader-just-started"],
  [{ uptime: "72.00" }, "patroni/replica-just-started"],
])("does not reinitialize a replica that is not streaming seconds after %j", (change, code) => {
  expect(listBlockers(change)).toEqual(["t2", `t3 ${code}`]);
});
