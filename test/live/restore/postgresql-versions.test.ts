import { expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { installSingleServer } from "./single-server";
import { queryCopy } from "./support";

it.skipIf(checkLabRequirements("blank") !== null)(
  "tests version 18, and finds each mistake in its WAL",
  { timeout: 300_000 },
  async () => {
    const { lab, restores } = await installSingleServer(18);
    for (const table of ["dropped", "deleted", "truncated"]) {
      const copy = await restores.copy({}, { kind: "before", table });
      expect.soft(await queryCopy({ lab }, copy, `-Atc 'select count(*) from ${table}'`)).toBe("501");
      await restores.remove(copy);
    }
  },
);
