import { expect, it } from "vitest";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { installSingleServer } from "../../restore/single-server";

it.skipIf(checkLabRequirements("blank") !== null)(
  "tests version 12, whose base backups have no manifest to search from",
  async () => {
    const { restores } = await installSingleServer(12);
    expect(await restores.listRefusals({}, { kind: "before", table: "dropped" })).toEqual(["restore/no-position"]);
  },
);
