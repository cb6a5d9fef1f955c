import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { expectSound, failOverAndReport, patchReplica, restoreLostRows, slow, useClusters } from "./jobs";

const why = checkLabRequirements();

describe.skipIf(why !== null)(`PostgreSQL 17 and MariaDB 11.8 on Debian 13 ${why ?? ""}`, slow, () => {
  const { onBoth, keepPowered, readVersions } = useClusters({ debian: "13" });

  it("adds each cluster and finds it sound", async () => {
    expect(await readVersions()).toEqual([
      expect.stringMatching(/^PostgreSQL 17\./),
      expect.stringMatching(/^11\.8\./),
    ]);
    await onBoth(expectSound);
  });

  it("brings back lost rows with pgBackRest and mariadb-backup", () => onBoth(restoreLostRows));

  it("patches and reboots a replica's host", () => {
    keepPowered();
    return onBoth(patchReplica);
  });

  it("replaces a lost primary by the printed command, and reports that", () => onBoth(failOverAndReport));
});
