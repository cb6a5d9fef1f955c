import type { LoadTable } from "../../../../contract/model/balance";
import type { LimitReading } from "../../../../contract/model/limits";
import type { HostActivity, ServerActivity } from "../activity";
import type { EngineConsumers } from "../consumers";
import type { EngineSessions } from "../sessions";
import type { LoadReader } from "../load-reader";
import type { SettingFields, MemberConfig } from "../member";

/** What the servers do for their clients. */
export interface EngineActivity<F extends SettingFields, S> {
  /** Says what each server does for its clients. The findings about slow and failing requests follow from it. */
  describeServers?(snapshot: S): readonly ServerActivity[];
  /** Only for the engine that monitors the hosts themselves. */
  describeHosts?(snapshot: S): readonly HostActivity[];
  /** Lists how much of each limit is used. Every poll calls it, and `main/monitor/assess/limits` makes the findings. */
  limits?(snapshot: S): readonly LimitReading[];
  /** Lists what loads a server: its largest and busiest objects. Polls never call it. */
  readLoad?(memberConfig: MemberConfig<F>, reader: LoadReader): Promise<readonly LoadTable[]>;
  /** How to list single sessions, and to cancel or end one. Polls never do. */
  readonly sessions?: EngineSessions<MemberConfig<NoInfer<F>>, NoInfer<S>>;
  /** How to read one consumer group, and to reset its offsets. */
  readonly consumers?: EngineConsumers<MemberConfig<NoInfer<F>>, NoInfer<S>>;
}
