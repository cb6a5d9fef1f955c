import { expect, it } from "vitest";
import { assessAltered, listFindingCodes } from "../../support/altered";

it.each(["redis-sentinel", "redis-cluster", "redis-replication"])(
  "%s: a ping that is a second late is no lag, but two missed pings are",
  (engine) => {
    const listAfter = (seconds) =>
      listFindingCodes(
        assessAltered(engine, "healthy", (raw) => raw.replace(/(master_last_io_seconds_ago:)\d+/, `$1${seconds}`)),
      );
    expect(listAfter(11)).not.toContain(`${engine}/ReplicaLagging`);
    expect(listAfter(21)).toContain(`${engine}/ReplicaLagging`);
  },
);
