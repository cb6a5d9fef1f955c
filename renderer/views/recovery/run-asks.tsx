import { Button, TextInput } from "@mantine/core";
import { useState, type ReactElement } from "react";
import type { RunRecord } from "../../../contract/model/recovery";
import { turnsLeftBy } from "../../../contract/logic/turns";
import { request } from "../../api";
import { useActWords } from "../../i18n/act-words";
import { useWords } from "../../i18n/words";
import { ask, keepRun } from "../../state/store";

export const underWay: readonly RunRecord["state"][] = ["approved", "running", "verifying", "undoing"];
const settled: readonly RunRecord["state"][] = ["done", "failed", "stopped"];

/** Plans the rollback of a run, or its remaining steps. */
export type PlanAfter = (run: RunRecord, what: "undo" | "rest") => Promise<void>;

interface RunAsksProps {
  readonly run: RunRecord;
  readonly planAfter: PlanAfter;
}

/** The controls available for a run in its current state: stop, resolve, continue, roll back and acknowledge. */
export function RunAsks({ run, planAfter }: RunAsksProps): ReactElement {
  const { word, said } = useWords();
  const { runId, undoObstacle, state } = run;
  const isStopAsked = run.acts.at(-1)?.kind === "stop-asked";
  const put = async (reply: ReturnType<typeof request<"recovery:stop">>): Promise<void> => {
    const next = await ask(reply);
    if (next !== null) keepRun(next);
  };
  return (
    <>
      {underWay.includes(state) && state !== "verifying" && (
        <div className="row">
          <Button color="red.9" disabled={isStopAsked} onClick={() => void put(request("recovery:stop", { runId }))}>
            {word(isStopAsked ? "ui/stopping" : "ui/stop")}
          </Button>
          <span className="dim">{word(run.rolling === undefined ? "ui/stop-help" : "ui/stop-help.rolling")}</span>
        </div>
      )}
      {state === "in-doubt" && (
        <div className="row">
          <Button onClick={() => void put(request("recovery:resolve", { runId }))}>{word("ui/resolve")}</Button>
        </div>
      )}
      <GoOn run={run} planAfter={planAfter} />
      {settled.includes(state) && undoObstacle === null && (
        <div className="row">
          <Button variant="default" onClick={() => void planAfter(run, "undo")}>
            {word("ui/plan-undo")}
          </Button>
        </div>
      )}
      {settled.includes(state) && undoObstacle !== null && (
        <p className="dim">
          {word("ui/no-undo")} {said(undoObstacle)}
        </p>
      )}
      {run.needsAcknowledgement && <Acknowledge run={run} put={put} />}
      {run.acknowledgement !== null && <p className="dim">{word("ui/acknowledged", { note: run.acknowledgement })}</p>}
    </>
  );
}

/** A button that continues a rolling operation. It also acknowledges the run, which the next run requires. */
function GoOn({ run, planAfter }: RunAsksProps): ReactElement | null {
  const { word } = useWords();
  const turns = turnsLeftBy(run);
  if (turns === null || (run.state === "in-doubt" && run.needsAcknowledgement)) return null;
  const note = word("ui/turns", { done: turns.done.join(", "), left: turns.left.join(", ") });
  const goOn = async (): Promise<void> => {
    const seen = run.needsAcknowledgement
      ? await ask(request("recovery:acknowledge", { runId: run.runId, note }))
      : run;
    if (seen === null) return;
    keepRun(seen);
    await planAfter(seen, "rest");
  };
  return (
    <div className="row">
      <Button onClick={() => void goOn()}>{word("ui/plan-rest")}</Button>
      <span className="dim">{note}</span>
    </div>
  );
}

interface AcknowledgeProps {
  readonly run: RunRecord;
  readonly put: (reply: ReturnType<typeof request<"recovery:stop">>) => Promise<void>;
}

/**
 * An acknowledgement form shown above a new plan, because the runner refuses the plan while a recent run is
 * unacknowledged.
 */
export function AcknowledgeFirst({ run }: { readonly run: RunRecord }): ReactElement {
  const { word } = useWords();
  const { title } = useActWords();
  const put: AcknowledgeProps["put"] = async (reply) => {
    const next = await ask(reply);
    if (next !== null) keepRun(next);
  };
  return (
    <section className="card pad stack tight">
      <p className="strong">{word("ui/acknowledge-first", { act: title(run), state: `ui/run.${run.state}` })}</p>
      <Acknowledge run={run} put={put} />
    </section>
  );
}

/** The acknowledgement form. The note is prefilled with the run's outcome, so editing it is optional. */
function Acknowledge({ run, put }: AcknowledgeProps): ReactElement {
  const { word, said } = useWords();
  const [note, setNote] = useState(() => (run.verdict === null ? word(`ui/run.${run.state}`) : said(run.verdict)));
  return (
    <div className="approval">
      <TextInput
        className="grow"
        label={word("ui/note")}
        value={note}
        onChange={(event) => setNote(event.currentTarget.value)}
      />
      <Button
        variant="default"
        size="sm"
        disabled={note.trim() === ""}
        onClick={() => void put(request("recovery:acknowledge", { runId: run.runId, note }))}
      >
        {word("ui/acknowledge")}
      </Button>
    </div>
  );
}
