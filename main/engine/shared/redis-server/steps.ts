import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { OfMember } from "../conditions";
import { processChecks } from "../member-process";
import { infoOf, replicationOf, type RedisEngine, type RedisServer } from "./server";

/** A server saves before it ends and loads before it serves; both take as long as its data are large. */
export const serverTimes = { stopMs: 120_000, startMs: 120_000 };

/** Of what a server loads when it starts only an append-only file is told by INFO: without a look that shows one it may start empty. */
export function mayStartEmpty(server: RedisServer): boolean {
  const told = infoOf(server) ?? server.before?.info ?? null;
  return told?.persistence?.usesAppendOnlyFile !== true;
}

/** The conditions that any data server or sentinel is held to. */
export function serverChecks<S>(engine: RedisEngine, serverIn: (now: S, member: string) => RedisServer | null) {
  return {
    ...processChecks(engine, serverIn),
    serving: (now: S, { member }: OfMember): Sentence | null => {
      const standing = serverIn(now, member)?.standing;
      if (standing?.kind !== "serving")
        return sentence(`${engine}/other-standing`, {
          member,
          standing: `${engine}/role.${standing?.kind ?? "unseen"}`,
        });
      return standing.info.persistence?.isLoading === true ? sentence(`${engine}/still-loads`, { member }) : null;
    },
    /** It takes no writes beside the one in its place. */
    replaced: (now: S, { member }: OfMember): Sentence | null => {
      const server = serverIn(now, member);
      const isReplaced =
        server !== null && (server.standing.kind === "stopped" || replicationOf(server)?.role === "replica");
      return isReplaced ? null : sentence(`${engine}/not-replaced`, { member });
    },
  };
}
