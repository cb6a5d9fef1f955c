// Which server follows which, and which failures the cluster would survive.
import type { ReactElement, ReactNode } from "react";
import { buildTopology } from "../../../../contract/logic/build-topology";
import { describeExceededTolerance } from "../../../../contract/logic/statements/tolerance";
import type { Assessment } from "../../../../contract/model/assessment";
import type { HealthLevel } from "../../../../contract/model/health";
import { Joined, Table, Text, useFormatter } from "./document";
import { LevelIcon } from "./icons";
import { Metric } from "./metrics";

export const levelColours: Readonly<Record<HealthLevel, string>> = {
  ok: "#9bd3ba",
  watch: "#e0a100",
  degraded: "#e8590c",
  critical: "#d92b2b",
  unknown: "#868e96",
};
const maxBoxes = 24;

type Group = ReturnType<typeof buildTopology>["groups"][number];
type Server = Assessment["members"][number];

/** Draws each server group as a row of boxes: replication sources first, then replicas with their replication state. */
export function Topology({ assessment }: { readonly assessment: Assessment }): ReactNode {
  const servers = new Map(assessment.members.map((one) => [one.member, one]));
  const { groups } = buildTopology(assessment);
  const standalone = groups.filter(({ title, links }) => title === null && links.length === 0);
  const rows = [
    ...groups.filter((group) => !standalone.includes(group)),
    { title: null, links: [], members: standalone.flatMap((group) => group.members) },
  ];
  return rows.map(({ title, members, links }, at) => (
    <ServerGroup
      key={at}
      title={title}
      links={links}
      servers={members.flatMap(({ member }) => servers.get(member) ?? [])}
    />
  ));
}

function ServerGroup({
  title,
  links,
  servers,
}: Pick<Group, "title" | "links"> & { readonly servers: readonly Server[] }): ReactNode {
  if (servers.length === 0) return null;
  const findLink = ({ member }: Server): Group["links"][number] | undefined => links.find(({ to }) => to === member);
  const isReplica = (server: Server): number => Number(findLink(server) !== undefined);
  const isHealthy = ({ level }: Server): number => Number(level === "ok");
  const shown =
    servers.length <= maxBoxes
      ? servers
      : servers.toSorted((one, other) => isHealthy(one) - isHealthy(other)).slice(0, maxBoxes);
  return (
    <>
      {title !== null && (
        <p className="small">
          <Metric metric={{ state: "known", value: title, unit: "text", evidence: "" }} />
        </p>
      )}
      <div className="boxes">
        {shown
          .toSorted((one, other) => isReplica(one) - isReplica(other))
          .map((server) => (
            <ServerBox key={server.member} server={server} link={findLink(server)} />
          ))}
        {servers.length > shown.length && <Text code="report/more" facts={{ count: servers.length - shown.length }} />}
      </div>
    </>
  );
}

function ServerBox({
  server: { member, level, role },
  link,
}: {
  readonly server: Server;
  readonly link: Group["links"][number] | undefined;
}): ReactElement {
  return (
    <div className="box" style={{ borderColor: levelColours[level] }}>
      <b>
        <LevelIcon level={level} /> {member}
      </b>{" "}
      {role.state === "known" ? <Metric metric={role} /> : <Text code="report/unknown" />}
      {link !== undefined && (
        <>
          <br />
          <Text code={`report/link.${link.state}`} facts={{ from: link.from }} />
        </>
      )}
      {link?.state === "flows" && link.lag?.state === "known" && (
        <>
          {" "}
          (<Metric metric={link.lag} />)
        </>
      )}
    </div>
  );
}

export function Tolerances({ assessment }: { readonly assessment: Assessment }): ReactElement {
  const { translate } = useFormatter();
  const unknown = translate("report/unknown");
  const headers = ["report/object", "report/needs", "report/has", "report/tolerates"] as const;
  const rows = assessment.tolerances.map((tolerance, at) => {
    const { object, needs, has, tolerates } = tolerance;
    return (
      <tr key={at}>
        <th>
          <Text {...object} />
        </th>
        {tolerates !== null && tolerates < 0 ? (
          <td colSpan={3} className="critical">
            <Text {...describeExceededTolerance(tolerance, assessment)} />
          </td>
        ) : (
          <>
            <td>{needs}</td>
            <td>{has ?? unknown}</td>
            <td className={tolerates === 0 ? "critical" : ""}>{tolerates ?? unknown}</td>
          </>
        )}
      </tr>
    );
  });
  return <Table headers={headers.map((code) => translate(code))}>{rows}</Table>;
}

export function FailureImpact({ assessment }: { readonly assessment: Assessment }): ReactNode {
  const { translateMessage } = useFormatter();
  const rows = assessment.ifGone.map(({ member, level, outcome, notes = [] }, at) => (
    <tr key={at}>
      <th>{member}</th>
      <td className={level === "critical" ? "critical" : ""}>
        <Joined parts={[outcome, ...notes].map(translateMessage)} by={<br />} />
      </td>
    </tr>
  ));
  if (rows.length === 0) return null;
  return (
    <>
      <h3>
        <Text code="report/if-gone" />
      </h3>
      <Table>{rows}</Table>
    </>
  );
}
