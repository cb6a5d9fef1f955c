import { expect, it, vi } from "vitest";
import { refereeTargets } from "../../../tools/drill/referee/targets";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { openNight, patient } from "./night";

const command = "touch /root/begun; until test -e /root/go; do sleep 1; done";

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "a patch sees what else a host runs, gives way to a recovery, and can be abandoned",
  { timeout: 600_000 },
  async () => {
    const night = await openNight(["postgresql"], [refereeTargets.postgresql]);
    const { lab, run, ask, onAll } = night;
    const name = night.nameOf("postgresql");

    await lab.run("p2", "systemctl start redis-server");
    expect(await run("may-stop", "p2")).toEqual({ code: 3, text: expect.stringContaining("redis-server") });
    expect(await run("patch", "p2", "--reboot", "--yes")).toEqual({
      code: 1,
      text: expect.stringContaining("redis-server"),
    });
    await lab.run("p2", "systemctl stop redis-server");

    const dropIn = "/etc/systemd/system/postgresql@.service.d";
    const setHelper = (line) =>
      lab.run(
        "p2",
        `mkdir -p ${dropIn}; printf '[Service]\\n${line}\\n' >${dropIn}/helper.conf; systemctl daemon-reload`,
      );
    await setHelper("ExecStartPre=/opt/gone");
    expect(await run("may-stop", "p2")).toEqual({ code: 1, text: expect.stringContaining("/opt/gone is missing") });
    await setHelper("ExecStartPre=-/opt/gone");
    expect((await run("may-stop", "p2")).code).toBe(0);

    const boot = await lab.run("p3", "cat /proc/sys/kernel/random/boot_id");
    const patch = run("patch", "p3", "--command", command, "--reboot", "--yes");
    await vi.waitFor(() => lab.run("p3", "test -e /root/begun"), patient);
    expect((await ask("runs")).operations).toMatchObject([{ kind: "patch", state: "running" }]);
    await lab.faults.kill("p1", refereeTargets.postgresql.unit);
    await vi.waitFor(() => expect(night.listEvents("firing").join()).toContain("critical"), patient);
    expect((await run("recover", name, "start-primary", "--yes")).code).toBe(0);

    await lab.run("p3", "touch /root/go");
    expect(await patch).toEqual({ code: 2, text: expect.stringContaining("Another recovery took precedence") });
    expect(await lab.run("p3", "cat /proc/sys/kernel/random/boot_id; stat -c %a /root/begun")).toBe(`${boot}644\n`);
    expect(await onAll("systemctl is-active postgresql@15-main")).toEqual(["active", "active", "active"]);

    expect((await run("patch", "abandon")).code).toBe(0);
    expect((await ask("runs")).operations).toEqual([]);
    await night.expectNoWriteLost();
  },
);
