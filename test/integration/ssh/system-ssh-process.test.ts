import { expect, it } from "vitest";
import { runSsh } from "../../../main/remote/ssh/system/system-ssh-process";

it("returns the whole output of ssh processes that exit at the same time", async () => {
  const printConfig = () => runSsh(["-F", "/dev/null", "-G", "host"], process.env, 60_000);
  for (let round = 0; round < 20; round += 1) {
    const results = await Promise.all(Array.from({ length: 10 }, printConfig));
    expect(results.filter((result) => !result?.stdout.includes("stricthostkeychecking"))).toEqual([]);
  }
});
