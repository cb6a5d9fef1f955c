import type { Message } from "../../../contract/i18n/message";
import type { BackupReading, BackupSource } from "../../../contract/model/backups";
import type { Cluster } from "../../../contract/model/inventory";
import type { BackupTracking } from "../../monitor/backups/start";
import type { BackupReference, SqlDialect } from "../../engines/api/backups";
import { RequestError } from "../../base/ipc/request-error";
import type { Probe } from "../../remote/probe/probe";
import type { LocalServices } from "../../services";

export type RestoreDeps = LocalServices & { readonly backups: BackupTracking };

/** What could not be read is absent or empty. */
export interface ProductionSettings {
  readonly serverOptions: readonly string[];
  /** By database, and for any other under the empty name. PostgreSQL's are LC_COLLATE/LC_CTYPE. */
  readonly collations: ReadonlyMap<string, string>;
  /** The system time zone of a MySQL server, by its name and as a POSIX rule. */
  readonly zone?: { readonly name: string; readonly rule: string } | undefined;
  /** The first transaction ID after all that the PostgreSQL server has completed. */
  readonly nextTransaction?: number;
}

/** A source with what was last read of it and of its cluster. */
export interface KnownSource {
  readonly cluster: Cluster;
  readonly source: BackupSource;
  readonly reading: BackupReading;
  readonly reference: BackupReference;
  readonly dialect: SqlDialect | undefined;
  readonly production: ProductionSettings;
  /** What the reading found wrong with a backup that is tested all the same. */
  readonly defect?: Message;
}

/** Ends the planning for one source or host. */
export class Refusal extends RequestError {
  readonly reasons: readonly Message[];
  constructor(reason: Message, ...more: readonly Message[]) {
    super("refused", reason);
    this.reasons = [reason, ...more];
  }
}

/** Another source or host would only ask the same. */
export class Question extends Refusal {}

export async function catchRefusal<T>(work: () => Promise<T>): Promise<T | Refusal> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof Refusal) return error;
    throw error;
  }
}

/** Throws Refusal if the probe has no value. */
export async function readValue<T>({ backups }: RestoreDeps, node: string, probe: Probe<T>): Promise<T> {
  const { reading } = await backups.access.ask(node, "restore", probe);
  if (reading.kind !== "value") throw new Refusal(reading.reason);
  return reading.value;
}
