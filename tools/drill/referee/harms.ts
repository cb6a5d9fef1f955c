/** The names under which statements and observations meet. */
export const harms = {
  refusedAt: (moment: string) => `no write succeeds ${moment}`,
  refusedWithout: (hosts: readonly string[]) => `no write succeeds without ${hosts.join(" and ")}`,
  refusedForGood: (hosts: readonly string[]) => `no failover restores writes without ${hosts.join(" and ")}`,
  recoveryFails: "a recovery does not restore writes",
  refusedAfterRun: "no write succeeds after the run",
  rowsLostByRun: "acknowledged rows are missing after the run",
  rowsLostInTheEnd: "acknowledged rows are missing after the old leader's return",
  oldDataLostByRun: "data from before the predictions is missing after the run",
  otherDataLost: "data outside the client's table is missing after the run",
  serverLeftBehind: "a server does not work after the run as it did before",
  workEnded: "work in flight was ended",
  notBackAfterReboot: "a server, its data or the service is not back after the reboot",
  oldLeaderWrites: "the replaced leader acknowledges writes",
  downtimeMs: "time without a successful write",
  personNeeded: "an outage needs a person",
} as const;
