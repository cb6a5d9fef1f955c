import { Button } from "@mantine/core";
import type { ReactElement } from "react";
import { readFacts } from "../../../contract/i18n/facts";
import type { IncidentTask } from "../../../contract/model/history/incident";
import type { HostCommandFacts } from "../../../contract/model/message-facts";
import { request } from "../../api";
import { CommandBlock } from "../../components/command-block";
import { FoldedLine } from "../../components/folded-line";
import { useActionLabels } from "../../i18n/action-labels";
import { useTranslator } from "../../i18n/translator";
import { acknowledgeRunsAndOpenPlan, navigate, unwrapOrShowError, useStore } from "../../state/store";
import { NeedsRole } from "../../components/needs-role";
import { findLine } from "./lines-model";
import { groupBy } from "../../../contract/logic/lists";
import { OpenInTerminal } from "../../terminal/terminal-buttons";

interface RedirectRecord {
  /** The incident that records the redirect as done, if there is one. */
  readonly incidentId?: string | null;
  readonly reload?: () => void;
}

/** A numbered list of what is left to do, each task with its command or button. */
export function TaskList({
  tasks,
  firstNumber = 1,
  ...record
}: RedirectRecord & { readonly tasks: readonly IncidentTask[]; readonly firstNumber?: number }): ReactElement {
  return (
    <ol className="events">
      {tasks.map((task, at) => (
        <li key={at}>
          <span className="task-number" aria-hidden>
            {firstNumber + at}
          </span>
          <div>
            <TaskText kind={task.kind} messages={task.messages} />
            <TaskActions task={task} {...record} />
          </div>
        </li>
      ))}
    </ol>
  );
}

/** Opens the commands that a task's sentences quote. Those for one host and program go into one terminal. */
function QuotedCommands({ task: { clusterId, messages } }: { readonly task: IncidentTask }): ReactElement {
  const quoted = messages.flatMap(({ code, facts }) =>
    code === "investigate/on-host" && readFacts<HostCommandFacts>(facts).place !== "elsewhere" ? [facts] : [],
  );
  return (
    <>
      {groupBy(quoted, ({ node, place }) => `${node} ${place}`).map((same, at) => (
        <OpenInTerminal
          key={at}
          text={same.map(({ command }) => command).join("\n")}
          place={{ clusterId, nodes: [String(same[0]["node"])], wantsClient: same[0]["place"] === "client" }}
        />
      ))}
    </>
  );
}

interface TaskActionsProps extends RedirectRecord {
  readonly task: IncidentTask;
  /** Set if its first recovery is the page's main button. */
  readonly isMain?: boolean;
}

export function TaskActions({ task, isMain = false, incidentId = null, reload }: TaskActionsProps): ReactElement {
  const { t } = useTranslator();
  const { title } = useActionLabels();
  const { kind, clusterId, acts, command, commandMember } = task;
  const node = useStore(
    ({ assessments }) => assessments[clusterId]?.members.find(({ member }) => member === commandMember)?.node,
  );
  const confirmRedirect = (id: string): void =>
    void unwrapOrShowError(request("incident:note", { incidentId: id, text: "", confirmsRedirect: true })).then(reload);
  const plan = (wanted: IncidentTask["acts"][number]): void =>
    void acknowledgeRunsAndOpenPlan(clusterId, wanted, t("ui/acknowledged-by-next", { act: title(wanted) }));
  return (
    <>
      {command !== undefined && (
        <CommandBlock text={command} place={{ clusterId, nodes: node === undefined ? [] : [node] }} />
      )}
      <div className="row wraps why">
        <QuotedCommands task={task} />
        {kind === "redirect" && incidentId !== null && (
          <NeedsRole request="incident:note">
            <TaskButton label={t("ui/incident.mark-done")} onClick={() => confirmRedirect(incidentId)} />
          </NeedsRole>
        )}
        {kind === "run" && (
          <TaskButton label={t("ui/open")} onClick={() => navigate({ kind: "cluster", clusterId, page: "recovery" })} />
        )}
        {acts.map((wanted, at) => (
          <NeedsRole key={title(wanted)} request="recovery:plan">
            <TaskButton label={`${title(wanted)}…`} isMain={isMain && at === 0} onClick={() => plan(wanted)} />
          </NeedsRole>
        ))}
      </div>
    </>
  );
}

/** A redirect needs no reason beside it. Any other task shows each message, in its short form if it has one. */
function TaskText({ kind, messages }: Pick<IncidentTask, "kind" | "messages">): ReactElement {
  const translator = useTranslator();
  const { translateMessage } = translator;
  const shown = kind === "redirect" ? messages.slice(0, 1) : messages;
  const [first, ...rest] = shown.map((one) => findLine(translator, one) ?? translateMessage(one));
  const folded = messages.filter((one) => !shown.includes(one) || findLine(translator, one) !== null);
  return (
    <FoldedLine details={folded.map(translateMessage)}>
      <span className="strong">{first}</span> {rest.join(" ")}
    </FoldedLine>
  );
}

interface TaskButtonProps {
  readonly label: string;
  readonly isMain?: boolean;
  readonly onClick: () => void;
}

function TaskButton({ label, isMain = false, onClick }: TaskButtonProps): ReactElement {
  return (
    <Button variant={isMain ? "filled" : "default"} size="compact-sm" onClick={onClick}>
      {label}
    </Button>
  );
}
