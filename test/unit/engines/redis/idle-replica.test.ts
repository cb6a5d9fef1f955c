import { expect, it } from "vitest";
import { assessAltered, listFindingCodes } from "../../../support/altered";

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

it.each(["redis-sentinel", "redis-cluster", "redis-replication"])(
  "%s: a replica that is cut off is no successor, although its link shows as up",
  (engine) => {
    const countTolerated = (silentSeconds, ackAgeSeconds) => {
      const { tolerances } = assessAltered(engine, "healthy", (raw) =>
        raw
          .replace(/(master_last_io_seconds_ago:)\d+/, `$1${silentSeconds}`)
          .replaceAll(/,lag=\d+/g, `,lag=${ackAgeSeconds}`),
      );
      return Math.min(...tolerances.map(({ tolerates }) => tolerates));
    };
    expect(countTolerated(25, 25)).toBe(0);
    // A master with a long ping period sends nothing, but still gets acknowledgements.
    expect(countTolerated(25, 0)).toBeGreaterThan(0);
  },
);
