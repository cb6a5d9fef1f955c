import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { LogPosition, MemberData, StartPeer } from "../../../api/safety";
import type { MemberWithProcess } from "../../process/member-process";
import { removeDuplicates } from "../../../api/plan-parts";
import { comparePositions } from "../rules";

/** A member with what its disk holds. */
export interface Holding<M> extends StartPeer {
  readonly server: M;
}

/** A member that waits for its peers may answer no request, so any sign of a process counts as running. */
export function describeHolding<M extends MemberWithProcess>(server: M, data: MemberData): Holding<M> {
  const { kind } = server.memberState;
  return {
    server,
    member: server.member,
    data,
    state: kind === "stopped" ? "down" : kind === "unseen" ? "unknown" : "running",
  };
}

export function findPosition(data: MemberData): LogPosition | undefined {
  return data.kind === "present" ? (data.lastWrite ?? data.end ?? data.committed) : undefined;
}

export function mayHoldData({ data }: Pick<StartPeer, "data">): boolean {
  return data.kind === "present" || data.kind === "unread";
}

const kindsBestFirst: readonly MemberData["kind"][] = ["present", "unread", "empty", "unmounted"];

/** Sorts the latest position first. Equal members keep their order. */
export function rankByData<H extends Pick<StartPeer, "data">>(holdings: readonly H[]): readonly H[] {
  return holdings.toSorted(
    ({ data: one }, { data: other }) =>
      kindsBestFirst.indexOf(one.kind) - kindsBestFirst.indexOf(other.kind) ||
      comparePositions(findPosition(other) ?? [-1], findPosition(one) ?? [-1]),
  );
}

export function findLastCommit(holdings: readonly StartPeer[]): LogPosition | undefined {
  return holdings
    .flatMap(({ data }) => (data.kind === "present" && data.committed !== undefined ? [data.committed] : []))
    .sort(comparePositions)
    .at(-1);
}

/** Says what each member holds, with equal members in one message. */
export function describePositions<M>(
  holdings: readonly Holding<M>[],
  format: (position: LogPosition, member: M) => string = (position) => position.join(":"),
): readonly Message[] {
  const rows = rankByData(holdings).map(({ data, member, server }) => {
    const position = findPosition(data);
    return { member, kind: data.kind, position: position && format(position, server) };
  });
  return removeDuplicates(
    rows.map(({ kind, position }) => {
      const members = joinMembers(rows.filter((row) => row.kind === kind && row.position === position));
      return position === undefined
        ? createMessage(`outage/data.${kind}`, { members })
        : createMessage("outage/data.at", { members, position });
    }),
  );
}

export function joinMembers(members: readonly { readonly member: string }[]): string {
  return members.map(({ member }) => member).join(", ");
}
