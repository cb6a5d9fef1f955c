// Faults that weaken Evenkeel itself, as opposed to the findings about a cluster.
import { type Message, createMessage } from "../i18n/message";
import type { CorruptFile, OwnFaultKind } from "../model/corrupt-file";

/** An ongoing fault ends with its cause. The others are events, which last until someone acknowledges them. */
const faultKinds = {
  "file-damaged": { level: "critical", isOngoing: false },
  "history-damaged": { level: "degraded", isOngoing: false },
  newer: { level: "critical", isOngoing: true },
  "disk-low": { level: "degraded", isOngoing: true },
  "disk-full": { level: "critical", isOngoing: true },
  "directory-unwritable": { level: "critical", isOngoing: true },
  "history-unwritable": { level: "degraded", isOngoing: true },
  "journal-unusable": { level: "critical", isOngoing: true },
  "journal-damaged": { level: "critical", isOngoing: true },
  "audit-log-unusable": { level: "critical", isOngoing: true },
  "channel-failing": { level: "degraded", isOngoing: true },
  "code-replaced": { level: "degraded", isOngoing: true },
} as const;

export interface OwnFault {
  readonly kind: OwnFaultKind;
  readonly level: "critical" | "degraded";
  readonly isOngoing: boolean;
  /** The file or the alert channel; empty for the data directory as a whole. */
  readonly subject: string;
  readonly title: Message;
  readonly sentence: Message;
}

export function describeOwnFault({ kind, file, sentence }: CorruptFile): OwnFault {
  const title = createMessage(`store/fault.${kind}`, { subject: file });
  return { kind, ...faultKinds[kind], subject: file, title, sentence };
}

export function createFaultNotice(kind: OwnFaultKind, subject: string, sentence: Message): CorruptFile {
  return { damageId: `${subject}.${kind}`, file: subject, kind, sentence };
}

/** The faults that are no longer listed while a worse one lasts, although they have not ended. */
const hiddenKinds: Readonly<Partial<Record<OwnFaultKind, readonly OwnFaultKind[]>>> = {
  "disk-full": ["disk-low", "history-unwritable"],
  "directory-unwritable": ["disk-low", "disk-full", "history-unwritable"],
};

export function listHiddenKinds(kind: OwnFaultKind): readonly OwnFaultKind[] {
  return hiddenKinds[kind] ?? [];
}

/** An empty list of incidents proves nothing if the history could not be read or is not being saved. */
export function describeNoIncidents(problems: readonly Message[], notices: readonly CorruptFile[]): Message {
  const isUnsaved = notices
    .map(describeOwnFault)
    .some(({ kind }) => [kind, ...listHiddenKinds(kind)].includes("history-unwritable"));
  return createMessage(isUnsaved || problems.length > 0 ? "incident/none-known" : "incident/none");
}
