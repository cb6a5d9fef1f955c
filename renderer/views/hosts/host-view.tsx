import { Alert, Button } from "@mantine/core";
import { useEffect, useState, type ReactElement } from "react";
import { ifHostStops, verdictOf, type HostStop } from "../../../contract/logic/host-stop";
import { levelOf } from "../../../contract/logic/level";
import type { Sentence } from "../../../contract/i18n/message";
import { request } from "../../api";
import { useActWords } from "../../i18n/act-words";
import { useWords } from "../../i18n/words";
import { useNow } from "../../state/clock";
import { EnvironmentTag } from "../../components/environment-tag";
import { LevelSign } from "../../components/level-sign";
import { ask, go, readCluster, useStore } from "../../state/store";
import { HostMaintenance } from "./host-maintenance";
import { HostPlanView, type PlannedHost } from "./host-plan";
import { HostCharts } from "./host-charts";
import { RiskText } from "../recovery/offers";

/**
 * The host page: the impact of stopping the host on each of its clusters, and the actions to take before maintenance.
 */
export function HostView({ node }: { readonly node: string }): ReactElement {
  const { word, said } = useWords();
  const isReadOnly = useStore((state) => state.preferences.readOnly);
  const [planned, setPlanned] = useState<PlannedHost | "asked" | null>(null);
  const [problem, setProblem] = useState<Sentence | null>(null);

  async function draw(way: PlannedHost["way"]): Promise<void> {
    setPlanned("asked");
    const plan = await ask(request("maintenance:plan", { node, way }));
    setPlanned(plan === null ? null : { plan, way });
  }
  function close(why: Sentence | null): void {
    setPlanned(null);
    setProblem(why);
  }

  if (planned !== null && planned !== "asked") return <HostPlanView node={node} {...planned} close={close} />;
  const buttonOf: StopProps["buttonOf"] = (way) => (
    <Button disabled={isReadOnly} loading={planned === "asked"} onClick={() => void draw(way)}>
      {word(`ui/host-plan.${way}`, { node })}…
    </Button>
  );
  return (
    <>
      {problem !== null && <Alert color="orange">{said(problem)}</Alert>}
      <IfItStops node={node} buttonOf={buttonOf} />
      <HostCharts node={node} />
    </>
  );
}

interface StopProps {
  readonly node: string;
  /** Renders the button that requests a combined plan for all clusters on the host. */
  readonly buttonOf: (way: PlannedHost["way"]) => ReactElement;
}

function IfItStops({ node, buttonOf }: StopProps): ReactElement {
  const { word } = useWords();
  const now = useNow();
  const assessments = useStore((state) => state.assessments);
  const concerned = useStore(({ fleet }) =>
    [...(fleet?.values() ?? [])]
      .filter(({ nodes }) => nodes.includes(node))
      .map(({ clusterId }) => clusterId)
      .join("\n"),
  );
  useEffect(() => {
    for (const clusterId of concerned.split("\n")) if (clusterId !== "") void readCluster(clusterId);
  }, [concerned]);
  const known = concerned.split("\n").map((clusterId) => assessments[clusterId]);
  // Wait for all assessments, because a partial result could wrongly report that stopping the host is safe.
  if (concerned !== "" && known.includes(undefined)) return <p className="dim">{word("ui/loading")}</p>;
  const assessed = known.filter((one) => one !== undefined);
  const stops = ifHostStops(assessed, node, now);
  const first = stops.flatMap((stop) => stop.first.map((act) => ({ act, stop })));
  const level = stops.length === 0 ? "unknown" : levelOf(stops);
  return (
    <>
      <div>
        <h1 style={{ overflowWrap: "anywhere" }}>{word("ui/stop-host.title", { node })}</h1>
        <p aria-live="polite" className="row" style={{ marginTop: 4 }}>
          <LevelSign level={level} />
          <span className="strong">
            {word(stops.length === 0 ? "ui/stop-host.nothing" : `assess/may-stop.${verdictOf(stops)}`)}
          </span>
        </p>
      </div>
      {stops.length > 0 && <p className="dim small">{word("assess/may-stop.by-name")}</p>}
      {first.length > 0 && (
        <section className="card">
          <div className="row between" style={{ padding: "10px 14px 6px" }}>
            <h2>{word("ui/stop-host.first")}</h2>
            {buttonOf("away")}
          </div>
          <div className="acts">
            {first.map(({ act, stop }) => (
              <First key={`${stop.clusterId} ${act.action} ${act.target}`} act={act} stop={stop} />
            ))}
          </div>
        </section>
      )}
      {stops.length > 0 && <HostMaintenance node={node} assessments={assessed} planBack={buttonOf("back")} />}
      {stops.map((stop) => (
        <OfCluster key={stop.clusterId} stop={stop} />
      ))}
    </>
  );
}

interface FirstProps {
  readonly act: HostStop["first"][number];
  readonly stop: HostStop;
}

function First({ act, stop: { clusterId, name } }: FirstProps): ReactElement {
  const acts = useActWords();
  const title = acts.title(act);
  return (
    <div>
      <span className="strong">{name}</span>
      <span className="small">
        <RiskText risk={act.risk} />
        <span style={{ display: "block" }}>{acts.effect(act)}</span>
      </span>
      <Button
        variant="default"
        size="compact-sm"
        onClick={() => go({ kind: "cluster", clusterId, page: "recovery", wanted: act })}
      >
        {title}…
      </Button>
    </div>
  );
}

function OfCluster({ stop: { clusterId, name, members } }: { readonly stop: HostStop }): ReactElement {
  const { said } = useWords();
  const environment = useStore((state) => state.fleet?.get(clusterId)?.environment ?? null);
  return (
    <section className="card pad" aria-label={name}>
      <h2>
        <button
          type="button"
          className="plain-button"
          onClick={() => go({ kind: "cluster", clusterId, page: "overview" })}
        >
          {name}
        </button>{" "}
        <EnvironmentTag environment={environment} />
      </h2>
      <ul className="events named outcomes">
        {members.map(({ member, level, outcome }) => (
          <li key={member}>
            <span className="strong">{member}</span>
            <span className={level === "ok" ? undefined : "told"} data-level={level}>
              {said(outcome)}
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
