import type { SettingEditor } from "../../../../shared/settings/api";
import { standbyLimitSettings } from "../../reading/parameters";
import { proceduralPattern } from "./parameter";

/** What holds for a server's parameters with or without Patroni. */
export const commonEditorRules = {
  procedural: proceduralPattern,
  replicaLimits: standbyLimitSettings,
  limitComplaint: / \(primary\)$/,
  repairs: {
    ConnectionsNearLimit: ["max_connections"],
    ConnectionsUsedUp: ["max_connections"],
    WalFillsDisk: ["max_slot_wal_keep_size"],
    "content.wal": ["max_wal_size"],
    "cause.no-senders": ["max_wal_senders"],
    "cause.many-locks": ["max_locks_per_transaction"],
    "cause.rows-vacuumed": ["hot_standby_feedback"],
    "cause.replay-waits": ["max_standby_streaming_delay"],
    "cause.replay-conflict": ["max_standby_streaming_delay"],
    "cause.idle-session": ["idle_in_transaction_session_timeout"],
    "blind.log-level": ["log_min_messages"],
    "log.checkpoints-frequent": ["max_wal_size"],
  },
} satisfies Partial<SettingEditor<unknown>>;
