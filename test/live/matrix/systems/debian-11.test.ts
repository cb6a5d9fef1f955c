import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { expectSound, failOverAndReport, slow, useClusters } from "./jobs";

const why = checkLabRequirements();

describe.skipIf(why !== null)(`PostgreSQL 13 and MariaDB 10.5 on Debian 11 ${why ?? ""}`, slow, () => {
  const { onBoth, readVersions } = useClusters({ debian: "11" });

  it("adds each cluster and finds it sound", async () => {
    expect(await readVersions()).toEqual([
      expect.stringMatching(/^PostgreSQL 13\./),
      expect.stringMatching(/^10\.5\./),
    ]);
    await onBoth(expectSound);
  });

  it("replaces a lost primary by the printed command, and reports that", () => onBoth(failOverAndReport));
});
