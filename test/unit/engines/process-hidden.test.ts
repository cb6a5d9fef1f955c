import { expect, it } from "vitest";
import { engines } from "../../../tools/setup/all-engines";
import { assessAltered, listOfferedActions } from "../../support/altered";

/**
 * Simulates the process probes' output for an SSH user who cannot see other users' processes, as when /proc is mounted
 * with `hidepid`.
 */
const hidden = (raw: string, probe: string): string =>
  probe !== "liveness"
    ? raw
    : /^uptime /m.test(raw) && !/^running /.test(raw)
      ? "uptime 812.90 1603.12\nhidden"
      : "closed";

it("offers no restart if processes are hidden, because the stop could not be verified", () => {
  const stopping = (alter?: typeof hidden): readonly string[] =>
    engines.flatMap(({ id }) =>
      listOfferedActions(assessAltered(id, "healthy", alter ?? ((raw) => raw)))
        // Patroni restarts its own server, and restarting a Flink job stops no process.
        .filter(
          (one) =>
            /restart|move-leadership|resync/.test(one) &&
            !/^(?:patroni\/(?:restart-server|rolling-restart)|flink\/restart-job) /.test(one),
        ),
    );
  expect(stopping().length).toBeGreaterThan(30);
  expect(stopping(hidden)).toEqual([]);
});
