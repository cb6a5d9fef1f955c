import { useEffect, useState, type ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import type { Gives } from "../../../contract/ipc/channels";
import type { RunRecord } from "../../../contract/model/recovery";
import type { Sentence } from "../../../contract/i18n/message";
import { request } from "../../api";
import { useActWords } from "../../i18n/act-words";
import { useWords } from "../../i18n/words";
import { Then } from "../../state/clock";
import { At } from "../../components/time";
import type { Page } from "../../state/place";
import { useStore } from "../../state/store";
import { BalancePage } from "../balance/balance-page";
import { Overview } from "../cluster/overview";
import { Servers } from "../cluster/servers";
import { ConsistencyPage } from "../consistency/consistency-page";

interface ClusterThenProps {
  readonly clusterId: string;
  readonly page: Exclude<Page, "logs" | "metrics">;
  readonly atMs: number;
}

/** Shows a cluster's tabs as of a past time. No actions are offered, because the state may have changed since. */
export function ClusterThen({ clusterId, page, atMs }: ClusterThenProps): ReactElement {
  const { word, said } = useWords();
  const known = useKnownThen(clusterId, atMs);
  if (known === null) return <p className="dim">{word("ui/loading")}</p>;
  if ("code" in known) return <p>{said(known)}</p>;
  const { assessment, problem } = known;
  return (
    <>
      {problem !== null && <p>{said(problem)}</p>}
      {assessment === null ? (
        <section className="card pad">{word("ui/as-of.unwatched")}</section>
      ) : (
        <Then.Provider value={atMs}>
          <p className="dim small">
            {word("ui/as-of.read")} <At atMs={assessment.takenAt} withSeconds />
          </p>
          <PageThen page={page} assessment={assessment} atMs={atMs} />
        </Then.Provider>
      )}
    </>
  );
}

/** Loads the stored assessment for a past time. Returns an error message on failure, or null while loading. */
function useKnownThen(clusterId: string, atMs: number): Gives<"cluster:then"> | Sentence | null {
  const [known, setKnown] = useState<{ readonly of: string; readonly told: Gives<"cluster:then"> | Sentence } | null>(
    null,
  );
  const of = `${clusterId} ${atMs}`;
  useEffect(() => {
    let isGone = false;
    void request("cluster:then", { clusterId, atMs }).then((reply) => {
      if (!isGone) setKnown({ of, told: reply.ok ? reply.value : reply.sentence });
    });
    return () => {
      isGone = true;
    };
  }, [clusterId, atMs, of]);
  // Ignore a response that belongs to a previously viewed time.
  return known?.of === of ? known.told : null;
}

function PageThen({
  page,
  assessment,
  atMs,
}: Omit<ClusterThenProps, "clusterId"> & { readonly assessment: Assessment }): ReactElement {
  switch (page) {
    case "overview":
      return <Overview assessment={assessment} atMs={atMs} />;
    case "servers":
      return <Servers assessment={assessment} />;
    case "balance":
      return <BalancePage assessment={assessment} />;
    case "consistency":
      return <ConsistencyPage assessment={assessment} />;
    case "recovery":
      return <RunsThen clusterId={assessment.clusterId} atMs={atMs} />;
  }
}

/** Lists the runs started by the given time, each with its state at that time. */
function RunsThen({ clusterId, atMs }: { readonly clusterId: string; readonly atMs: number }): ReactElement {
  const { word } = useWords();
  const { title } = useActWords();
  const runs = useStore((state) => state.runs);
  const own = Object.values(runs)
    .filter((run) => run.clusterId === clusterId && run.approvedAt <= atMs)
    .toSorted((one, other) => other.approvedAt - one.approvedAt);
  const stateThen = ({ endedAt, state }: RunRecord): RunRecord["state"] =>
    endedAt !== null && endedAt <= atMs ? state : "running";
  return (
    <section className="card pad">
      <h2>{word("ui/runs")}</h2>
      {own.length === 0 && <p className="dim">{word("ui/no-runs")}</p>}
      <ul className="events timed">
        {own.map((run) => (
          <li key={run.runId}>
            <At atMs={run.approvedAt} />
            <span className="tag">{word(`ui/run.${stateThen(run)}`)}</span>
            <span>
              <span className="strong">{title(run)}</span>{" "}
              <span className="dim">
                {run.operator}
                {run.reason !== "" && `${word("ui/comma")}${run.reason}`}
              </span>
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
