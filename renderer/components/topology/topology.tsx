import { IconArrowDown, IconX } from "@tabler/icons-react";
import { Fragment, memo, type CSSProperties, type ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import type { Level } from "../../../contract/model/health";
import { levelOf } from "../../../contract/logic/level";
import type { Link, Topology, TopologyGroup } from "../../../contract/model/topology";
import { visible } from "../../../contract/logic/visible";
import { useWords } from "../../i18n/words";
import { mostLines, placesOf, worstOf, type Placed } from "./topology-model";

const heights = { bare: 36, line: 17 };
/** The space between columns for a link and its lag label, as a fraction of the box width. */
const between = 0.7;
const gap = 14;
/** A source with more replicas than this is laid out vertically. */
const mostAcross = 5;
/** Above these limits, only the least healthy groups and members are drawn. The server table lists all of them. */
const mostGroups = 24;
const mostInGroup = 12;

interface DrawingProps {
  readonly topology: Topology;
  readonly members: readonly DrawnMember[];
}

/** The member fields that the diagram uses. Metrics are excluded because they change with every poll. */
export type DrawnMember = Pick<Assessment["members"][number], "member" | "role" | "level">;

/** Draws the replication topology, with each replica's lag and the failover candidate. */
export const TopologyDrawing = memo(function TopologyDrawing({ topology, members }: DrawingProps): ReactElement {
  const { word, has } = useWords();
  const views = new Map(members.map((one) => [one.member, one]));
  const plain = topology.groups.filter(({ title }) => title === null);
  const linked = plain.filter(({ links }) => links.length > 0);
  const alone = plain.filter(({ links }) => links.length === 0).flatMap((group) => group.members);
  return (
    <div className="stack" style={{ gap: 12 }}>
      {topology.groups.map(
        (group) =>
          group.title !== null && (
            <div key={group.title}>
              <p className="dim small topology-title">{has(group.title) ? word(group.title) : visible(group.title)}</p>
              {group.links.length > 0 ? (
                <Linked groups={[group]} views={views} />
              ) : (
                <Beside group={group} views={views} />
              )}
            </div>
          ),
      )}
      {linked.length > 0 && <Linked groups={linked} views={views} />}
      {alone.length > 0 && <Beside group={{ title: null, members: alone, links: [] }} views={views} />}
    </div>
  );
});

type Views = ReadonlyMap<string, DrawnMember>;

function levelIn(views: Views, some: readonly { readonly member: string }[]): Level {
  return levelOf(some.map(({ member }) => views.get(member) ?? { level: "unknown" }));
}

function Linked({ groups, views }: { readonly groups: readonly TopologyGroup[]; readonly views: Views }): ReactElement {
  const [first] = groups;
  if (first !== undefined && groups.length === 1 && first.members.length <= mostAcross + 1)
    return <Across group={first} views={views} />;
  return (
    <div className="shards">
      {worstOf(groups, mostGroups, ({ members }) => levelIn(views, members)).map((group) => (
        <Down key={group.members[0]?.member} group={group} views={views} />
      ))}
      <More count={groups.length - mostGroups} />
    </div>
  );
}

/** Lays out members that have no replication links. */
function Beside({ group, views }: GroupProps): ReactElement {
  return (
    <div className="shards">
      {worstOf(group.members, mostInGroup, (one) => levelIn(views, [one])).map(({ member }) => (
        <MemberBox key={member} member={member} group={group} views={views} />
      ))}
      <More count={group.members.length - mostInGroup} />
    </div>
  );
}

function More({ count }: { readonly count: number }): ReactElement | null {
  const { word } = useWords();
  return count > 0 ? <p className="dim small">{word("ui/import.more", { count })}</p> : null;
}

function Lag({
  link,
  style,
}: {
  readonly link: Link | undefined;
  readonly style?: CSSProperties;
}): ReactElement | null {
  const { word, known } = useWords();
  if (link?.lag?.state !== "known" || link.state === "cut") return null;
  return (
    <span className="dim small topology-lag" style={style}>
      {word("ui/behind", { lag: known(link.lag) })}
    </span>
  );
}

interface GroupProps {
  readonly group: TopologyGroup;
  readonly views: Views;
}

/** Lays out a single replication group from left to right. */
function Across({ group, views }: GroupProps): ReactElement {
  const places = placesOf(group);
  const boxHeight = heights.bare + heights.line * mostLines(group);
  const columns = Math.max(...places.map(({ depth }) => depth)) + 1;
  const most = Math.max(...places.map(({ at }) => at)) + 1;
  const height = most * boxHeight + (most - 1) * gap;
  const width = 100 / (columns + (columns - 1) * between);
  const leftOf = ({ depth }: Placed): number => depth * width * (1 + between);
  const topOf = ({ depth, at }: Placed): number => {
    const count = places.filter((one) => one.depth === depth).length;
    return (height - (count * boxHeight + (count - 1) * gap)) / 2 + at * (boxHeight + gap);
  };
  const placeOf = (name: string): Placed | undefined => places.find(({ member }) => member === name);
  return (
    <div style={{ position: "relative", height }}>
      <svg className="topology-lines" viewBox={`0 0 100 ${height}`} preserveAspectRatio="none" aria-hidden>
        {group.links.map(({ from, to, state }) => {
          const [giver, taker] = [placeOf(from), placeOf(to)];
          if (giver === undefined || taker === undefined) return null;
          const [x1, y1] = [leftOf(giver) + width, topOf(giver) + boxHeight / 2];
          const [x2, y2] = [leftOf(taker), topOf(taker) + boxHeight / 2];
          // Bend the link near its start, so that the lag label sits above a straight segment.
          const [bend, straight] = [x1 + (x2 - x1) * 0.15, x1 + (x2 - x1) * 0.3];
          return (
            <path
              key={`${from} ${to}`}
              className={state}
              d={`M${x1} ${y1}C${bend} ${y1},${bend} ${y2},${straight} ${y2}H${x2}`}
            />
          );
        })}
      </svg>
      {places.map((place) => (
        <Fragment key={place.member}>
          <MemberBox
            member={place.member}
            group={group}
            views={views}
            style={{
              position: "absolute",
              left: `${leftOf(place)}%`,
              top: topOf(place),
              width: `${width}%`,
              minHeight: boxHeight,
            }}
          />
          <Lag
            link={group.links.find(({ to }) => to === place.member)}
            style={{
              position: "absolute",
              right: `${100 - leftOf(place)}%`,
              bottom: height - topOf(place) - boxHeight / 2 + 2,
              maxWidth: `${width * between}%`,
            }}
          />
        </Fragment>
      ))}
    </div>
  );
}

/** Lays out a replication group vertically, with the source above its replicas. */
function Down({ group, views }: GroupProps): ReactElement {
  const places = placesOf(group).toSorted((one, other) => one.depth - other.depth);
  return (
    <div>
      {worstOf(places, mostInGroup, (one) => levelIn(views, [one])).map(({ member }) => {
        const link = group.links.find(({ to }) => to === member);
        return (
          <div key={member}>
            {link !== undefined && (
              <div className={`topology-down ${link.state}`}>
                {link.state === "cut" ? <IconX size={14} aria-hidden /> : <IconArrowDown size={14} aria-hidden />}
                <Lag link={link} />
              </div>
            )}
            <MemberBox member={member} group={group} views={views} />
          </div>
        );
      })}
      <More count={places.length - mostInGroup} />
    </div>
  );
}

interface BoxProps extends GroupProps {
  readonly member: string;
  readonly style?: CSSProperties;
}

function MemberBox({ member, group, views, style }: BoxProps): ReactElement {
  const { word, known } = useWords();
  const view = views.get(member);
  const link = group.links.find(({ to }) => to === member);
  const told = group.members.find((one) => one.member === member);
  const role = view?.role.state === "known" ? known(view.role) : word("ui/missing");
  const cutOff = link?.state === "cut" ? word("ui/receives-nothing", { from: link.from }) : null;
  return (
    <div
      className={told?.isSuccessor === true ? "member successor" : "member"}
      data-level={view?.level ?? "unknown"}
      style={style}
    >
      <div className="row between">
        <span className="strong cut" title={member}>
          {member}
        </span>
        <span className="dim small cut gives-way" title={role}>
          {role}
        </span>
      </div>
      {cutOff !== null && (
        <div className="small cut told" title={cutOff}>
          {cutOff}
        </div>
      )}
      {told?.figures.map(
        ({ name, figure }) =>
          figure.state === "known" && (
            <div key={name} className="row between small">
              <span className="dim">{word(name)}</span>
              <span>{known(figure)}</span>
            </div>
          ),
      )}
      {told?.isSuccessor === true && <div className="small cut heir">{word("ui/can-take-over")}</div>}
    </div>
  );
}
