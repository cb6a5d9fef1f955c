import { createMessage, type Message } from "../../../../../../contract/i18n/message";

/** A server's parameters by name, or null if they could not be read. */
type ServerParameters = Readonly<Record<string, string | undefined>> | null;

/** Says why a failed primary may have confirmed commits that never reached its WAL on disk. */
export function judgeDurability(primary: string, own: ServerParameters, replicated: ServerParameters): Message | null {
  const names = replicated?.["asynchronous_committers"] ?? own?.["asynchronous_committers"];
  if (names !== undefined) return createMessage("postgresql/warning.asynchronous-commits", { primary, names });
  const setting = ["synchronous_commit", "fsync"].find((name) => own?.[name] === "off");
  if (setting !== undefined) return createMessage("postgresql/warning.not-durable", { primary, setting });
  // A setting of Evenkeel's own role or database hides the server's value from its session.
  const isRead = own !== null && replicated !== null && own["commit_level_source"] === undefined;
  return isRead ? null : createMessage("postgresql/warning.durability-unread", { primary });
}
