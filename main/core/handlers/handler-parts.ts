import type { EventName, EventPayload } from "../../../contract/ipc/channels";
import type { ImportedHost } from "../../../contract/model/hosts";
import type { Cluster } from "../../../contract/model/inventory";
import type { Maintenance } from "../../../contract/model/maintenance";
import type { ClusterChange } from "../../../contract/model/settings";
import type { Mute } from "../../../contract/model/mutes";
import type { Preferences } from "../../../contract/model/preferences";
import type { Reported } from "../../../contract/model/report";
import type { Handlers } from "../ipc/dispatch";
import type { ByItself } from "../automatic/scheduler";
import type { Clock } from "../../clock";
import type { CoreParts } from "../ipc/port";
import type { AnyEngine } from "../../engine/engine";
import type { Monitor } from "../../monitor/monitor";
import type { Wire } from "../../probe/wire/wire";
import type { Runner } from "../../recovery/runner";
import type { Access } from "../../ssh/access";
import type { SessionSecrets } from "../../ssh/session-secrets";
import type { SshConfig } from "../../ssh/config/ssh-config";
import type { AuditLog } from "../../store/audit-log";
import type { DamageLog } from "../../store/damage-log";
import type { DebugLog } from "../../store/debug-log";
import type { HistoryStore } from "../../store/history";
import type { KnownThen } from "../../store/known-then";
import type { PastStore } from "../../store/past";
import type { Document } from "../../store/durable-file";
import type { SecretVault } from "../../store/secrets";
import type { HostKeyDesk } from "../credentials/host-keys";
import type { CertificateDesk } from "../credentials/certificates";
import type { Passwords } from "../credentials/passwords";
import type { Questions } from "../credentials/questions";

/** The dependencies of the request handlers. */
export interface HandlerParts {
  readonly core: CoreParts;
  readonly alerting: { readonly requests: Pick<Handlers, Extract<keyof Handlers, `alerts:${string}`>> };
  readonly clock: Clock;
  readonly inventory: Document<Cluster[]>;
  readonly preferences: Document<Preferences>;
  readonly damage: DamageLog;
  readonly debugLog: DebugLog;
  readonly history: HistoryStore;
  readonly past: PastStore;
  readonly knownThen: KnownThen;
  readonly questions: Questions;
  readonly access: Access;
  readonly secrets: SessionSecrets;
  readonly passwords: Passwords;
  readonly vault: SecretVault;
  readonly hostKeys: HostKeyDesk;
  readonly certificates: CertificateDesk;
  /** Maps each host to the ID of the discovery that last reached it. */
  readonly walks: Map<string, string>;
  /** The audit log of user changes to saved clusters. */
  readonly log: AuditLog<ClusterChange>;
  readonly operator: string;
  readonly engineOf: (cluster: Cluster) => AnyEngine;
  readonly hosts: Document<ImportedHost[]>;
  readonly maintenance: Document<Maintenance[]>;
  readonly reported: Document<Reported[]>;
  readonly mutes: Document<Mute[]>;
  readonly config: () => Promise<SshConfig>;
  readonly sshConfigPath: string;
  readonly wire: Wire;
  readonly monitor: Monitor;
  readonly runner: Runner;
  readonly byItself: ByItself;
  readonly announce: <N extends EventName>(name: N, payload: EventPayload<N>) => void;
}
