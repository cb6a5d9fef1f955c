// Percona XtraDB Cluster's first member is started as mysql@bootstrap.service, and runs there until its next stop.
// Every start of that unit founds a new cluster, so the member is always started through mysql.service.
import type { SystemdUnit } from "../../../../contract/model/control";

const [ordinaryUnit, bootstrapUnit] = ["mysql.service", "mysql@bootstrap.service"];

export function replaceBootstrapUnit(found: SystemdUnit): SystemdUnit {
  return found.unit === bootstrapUnit ? { ...found, unit: ordinaryUnit, bootstrapUnit } : found;
}

/** Lists the units in which a server may be running. An operator can bootstrap any member after its discovery. */
export function listPossibleUnits({ unit }: SystemdUnit): readonly string[] {
  return unit === ordinaryUnit ? [unit, bootstrapUnit] : [unit];
}

/** Lists the units that a stop names. They are known to exist, which `systemctl stop` requires. */
export function listStoppedUnits(found: SystemdUnit): readonly string[] {
  return found.bootstrapUnit === undefined ? [found.unit] : [found.unit, found.bootstrapUnit];
}
