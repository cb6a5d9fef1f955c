// The one page on which every plan is reviewed and approved: a recovery, a rehearsal, a patch, a restore or a platform's.
import { Alert, Button, Checkbox, TextInput } from "@mantine/core";
import { getHotkeyHandler } from "@mantine/hooks";
import {
  useEffect,
  useRef,
  useState,
  type KeyboardEvent,
  type ReactElement,
  type ReactNode,
  type RefObject,
} from "react";
import type { ApprovalDemands } from "../../../contract/logic/approval";
import { useTranslator } from "../../i18n/translator";
import { modifierKeyLabel } from "../../search/modifier-key";

export interface PlanApproval extends ApprovalDemands {
  readonly label: string;
  /** False while what is on the page differs from the plan. */
  readonly isCurrent?: boolean;
  readonly approve: (reason: string) => Promise<void>;
  /** Set for a plan that Evenkeel recommends unasked. Its approval has the focus, and this refuses it for good. */
  readonly decline?: { readonly label: string; readonly send: () => Promise<void> };
}

interface PlanPageProps {
  /** `tab` is below a cluster's heading. A `dialog` has the title in its frame. */
  readonly place: "page" | "tab" | "dialog";
  readonly title?: string;
  readonly subtitle?: string | false;
  /** The data at risk, the interruption, and whether it can be undone. */
  readonly facts: ReactNode;
  /** Why the plan cannot be approved now. */
  readonly obstacles?: readonly string[];
  /** What must be in view of the approval without preventing it. */
  readonly cautions?: readonly string[];
  /** Null for a plan that has nothing to run. */
  readonly approval: PlanApproval | null;
  readonly close: () => void;
  readonly children: ReactNode;
}

export function PlanPage(props: PlanPageProps): ReactElement {
  const { place, facts, obstacles = [], cautions = [], approval, close, children } = props;
  return (
    <div className="stack grow plan">
      {place !== "dialog" && <PlanHeading {...props} />}
      {facts}
      {children}
      <div className={place === "dialog" ? "dialog-foot" : "foot"}>
        {[...obstacles, ...cautions].map((text) => (
          <Alert key={text} color="orange">
            {text}
          </Alert>
        ))}
        {approval === null ? (
          <CancelButton close={close} />
        ) : (
          <ApprovalForm approval={approval} isBlocked={obstacles.length > 0} close={close} />
        )}
      </div>
    </div>
  );
}

function PlanHeading({ place, title, subtitle }: PlanPageProps): ReactElement {
  return (
    <div>
      {place === "page" ? <h1>{title}</h1> : <h2 style={{ fontSize: 18 }}>{title}</h2>}
      {subtitle && <p className="dim">{subtitle}</p>}
    </div>
  );
}

function CancelButton({ close }: Pick<PlanPageProps, "close">): ReactElement {
  const { t } = useTranslator();
  return (
    <Button variant="default" size="sm" onClick={close}>
      {t("ui/cancel")}
    </Button>
  );
}

interface ApprovalFormProps extends Pick<PlanPageProps, "close"> {
  readonly approval: PlanApproval;
  readonly isBlocked: boolean;
}

const blockEvent = (event: { preventDefault: () => void }): void => event.preventDefault();

/** Moves the focus to the first thing that the approval demands, unless the user is typing elsewhere. */
function useFirstDemandFocus(isWanted: boolean): RefObject<HTMLDivElement | null> {
  const form = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (!isWanted || document.activeElement?.matches("input, textarea") === true) return;
    const first = form.current?.querySelector<HTMLElement>("[data-demand]") ?? form.current?.querySelector("input");
    first?.focus({ preventScroll: true });
  }, [isWanted]);
  return form;
}

/** Asks for what the plan's risk demands. Users press Enter out of habit, so it approves only with Ctrl, and paste confirms nothing. */
function ApprovalForm({ approval, isBlocked, close }: ApprovalFormProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { text, statements, label, isCurrent = true, approve, decline } = approval;
  const [typed, setTyped] = useState("");
  const [ticked, setTicked] = useState<Readonly<Record<string, boolean>>>({});
  const [reason, setReason] = useState("");
  const [isSending, setSending] = useState(false);
  const isConfirmed = (text === null || typed === text) && statements.every(({ code }) => ticked[code]);
  const isReady = isConfirmed && isCurrent && !isBlocked;
  const send = (): void => {
    setSending(true);
    void approve(reason.trim());
  };
  const form = useFirstDemandFocus(decline === undefined);
  return (
    <div
      ref={form}
      className="approval plan-approval"
      role="presentation"
      onKeyDown={getHotkeyHandler([["mod+Enter", () => isReady && !isSending && send()]])}
    >
      <div className="statements">
        {statements.map((statement) => (
          <Checkbox
            data-demand
            key={statement.code}
            label={translateMessage(statement)}
            checked={ticked[statement.code] ?? false}
            onChange={(event) => setTicked({ ...ticked, [statement.code]: event.currentTarget.checked })}
          />
        ))}
      </div>
      <TextInput
        label={t("ui/reason.short")}
        title={t("ui/note.optional")}
        value={reason}
        onChange={(event) => setReason(event.currentTarget.value)}
      />
      {text !== null && (
        <TextInput
          data-demand
          className="grow"
          label={t("ui/confirm-type", { text })}
          aria-label={t("ui/confirm")}
          value={typed}
          onChange={(event) => setTyped(event.currentTarget.value)}
          onPaste={blockEvent}
          onDrop={blockEvent}
          autoComplete="off"
          spellCheck={false}
        />
      )}
      {decline !== undefined && (
        <Button variant="subtle" size="sm" onClick={() => void decline.send()}>
          {decline.label}
        </Button>
      )}
      {isReady && <span className="small dim">{t("ui/approve-keys", { modifier: modifierKeyLabel })}</span>}
      <CancelButton close={close} />
      <Button
        autoFocus={decline !== undefined}
        {...(text !== null && { color: "red" })}
        size="sm"
        disabled={!isReady}
        loading={isSending}
        onKeyDown={(event: KeyboardEvent) => event.key === "Enter" && event.preventDefault()}
        onClick={send}
      >
        {label}
      </Button>
    </div>
  );
}
