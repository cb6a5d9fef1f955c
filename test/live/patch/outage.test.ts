import { expect, it } from "vitest";
import { refereeTargets } from "../../../tools/drill/referee/targets";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { expectRefereeToAgree, openNight } from "./night";

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "a patch pauses at its last start, and then takes an accepted outage without a page",
  { timeout: 900_000 },
  async () => {
    const night = await openNight(["postgresql"], [refereeTargets.postgresql]);
    const { lab, run, ask, onAll } = night;
    await lab.run(
      "p1",
      "sed -i '1i host all app samenet trust' /etc/postgresql/15/main/pg_hba.conf; systemctl reload postgresql@15-main",
    );
    await run("settings", "postgresql", "p1", `clientHost=${lab.host("p1").address}`, "clientUser=app");
    expect(await run("patch", "p1", "--reboot", "--yes")).toEqual({
      code: 1,
      text: expect.stringContaining("--accept-outage p1"),
    });

    const work = ["--command", "echo once >>/root/patched; test $(hostname) = p1 || sleep 60", "--reboot", "--yes"];
    const paused = await run("patch", "p1", "p3", ...work, "--accept-outage", "p1", "--last-start", "1m");
    expect(paused).toEqual({ code: 2, text: expect.stringMatching(/paused: 1 of 2[^]*time for starting waves ended/) });
    expect(await onAll("cat /root/patched || :")).toEqual(["", "", "once"]);

    expect((await run("patch", "continue")).code).toBe(0);
    expect(await onAll("cat /root/patched || :")).toEqual(["once", "", "once"]);
    await night.waitUntilHealthy();
    await night.expectNoWriteLost();
    expectRefereeToAgree(night, (await ask("patch", "show")).run);
    expect(night.listEvents("firing")).toEqual([]);
  },
);
