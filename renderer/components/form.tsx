// The one form of the window. Enter submits it, an error stands at its field, and what was typed outlasts the page.
import { Alert, Button, type ButtonProps } from "@mantine/core";
import {
  useRef,
  useState,
  type ChangeEvent,
  type ComponentProps,
  type ReactElement,
  type ReactNode,
  type RefObject,
} from "react";
import { readFacts, type FieldFacts } from "../../contract/i18n/facts";
import { createMessage, type Message, type MessageCode } from "../../contract/i18n/message";
import { useTranslator } from "../i18n/translator";

/** The reply of the core, or nothing from a form that sends no request. */
type Outcome = { readonly ok: true } | { readonly ok: false; readonly sentence: Message } | void;

type TextField<V> = Extract<{ [K in keyof V]-?: string extends V[K] ? K : never }[keyof V], string>;

interface FormOptions<V> {
  /** The values of the fields that the user has not changed. */
  readonly initial: V;
  /** Keeps unsaved values under this name when the form is closed. Leave it out for passwords and confirmations. */
  readonly draftKey?: string;
  /** Set if the values are still needed after a success, as when the user may come back from a plan. */
  readonly keepsValues?: true;
  /** While this is false, Enter does nothing and the button is disabled. */
  readonly isComplete?: (values: V) => boolean;
  readonly submit: (values: V) => Promise<Outcome> | Outcome;
  /** The field that a refusal is about. A refusal can also name it in its fact `field`. */
  readonly fieldByCode?: Readonly<Partial<Record<MessageCode, string>>>;
}

interface Refusal {
  readonly sentence: Message;
  /** Null if the form has no field for it. */
  readonly field: string | null;
}

export interface FieldProps {
  readonly name: string;
  readonly error: string | undefined;
}

interface TextFieldProps extends FieldProps {
  readonly value: string;
  readonly onChange: (event: ChangeEvent<HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement>) => void;
}

interface FormStatus {
  readonly element: RefObject<HTMLFormElement | null>;
  readonly refusal: Refusal | null;
  readonly isComplete: boolean;
  readonly isSending: boolean;
  readonly submit: () => void;
  readonly refuse: (sentence: Message) => void;
  /** Forgets what was typed. */
  readonly reset: () => void;
}

export interface FormState<V> extends FormStatus {
  readonly values: V;
  readonly change: (some: Partial<V>) => void;
  /** Sends the values in another way than Enter does, as a second button may. */
  readonly submitWith: (submit: FormOptions<V>["submit"]) => void;
  /** Submits a field that has no button when the user leaves it. A value that was refused is not sent again. */
  readonly leave: () => void;
  /** Gives any input its name and its error. */
  readonly field: (name: string) => FieldProps;
  /** Also connects a text input to its value. */
  readonly bind: (name: TextField<V>) => TextFieldProps;
}

/** The outcome of a form that finds a mistake before it sends anything. */
export function refuseField(field: string, code: MessageCode, facts: Message["facts"] = {}): Outcome {
  return { ok: false, sentence: createMessage(code, { ...facts, field }) };
}

/** What users have typed and not saved, for as long as the window is open. */
const drafts = new Map<string, object>();

/** A form whose `draftKey` can change must be mounted under that key. */
export function useForm<V extends object>(options: FormOptions<V>): FormState<V> {
  const { initial, draftKey, keepsValues, fieldByCode = {} } = options;
  const { translateMessage } = useTranslator();
  const element = useRef<HTMLFormElement>(null);
  const [typed, setTyped] = useState<object>(() => (draftKey === undefined ? {} : (drafts.get(draftKey) ?? {})));
  const [refusal, setRefusal] = useState<Refusal | null>(null);
  const [isSending, setSending] = useState(false);
  const values: V = { ...initial, ...typed };
  const isComplete = options.isComplete?.(values) ?? true;

  function change(some: Partial<V>): void {
    if (draftKey !== undefined) drafts.set(draftKey, { ...drafts.get(draftKey), ...some });
    setTyped((before) => ({ ...before, ...some }));
    setRefusal(null);
  }

  function reset(): void {
    if (draftKey !== undefined) drafts.delete(draftKey);
    setTyped({});
    setRefusal(null);
  }

  function refuse(sentence: Message): void {
    const byCode: Readonly<Partial<Record<string, string>>> = fieldByCode;
    const name = byCode[sentence.code] ?? readFacts<FieldFacts>(sentence.facts).field ?? "";
    const input = element.current?.elements.namedItem(name);
    const isInSight = input instanceof HTMLElement && input.checkVisibility();
    setRefusal({ sentence, field: isInSight ? name : null });
    if (isInSight) input.focus();
  }

  async function send(action: FormOptions<V>["submit"]): Promise<void> {
    if (!isComplete || isSending) return;
    setRefusal(null);
    setSending(true);
    const outcome = await action(values);
    setSending(false);
    if (outcome && !outcome.ok) refuse(outcome.sentence);
    else if (!keepsValues) reset();
  }

  const field = (name: string): FieldProps => ({
    name,
    error: refusal?.field === name ? translateMessage(refusal.sentence) : undefined,
  });
  const bind = (name: TextField<V>): TextFieldProps => ({
    ...field(name),
    value: String(values[name] ?? ""),
    onChange: ({ currentTarget }) => change({ [name]: currentTarget.value } as Partial<V>),
  });
  const submitWith = (action: FormOptions<V>["submit"]): void => void send(action);
  const submit = (): void => submitWith(options.submit);
  const leave = (): void => (refusal === null ? submit() : undefined);
  const status = { element, refusal, isComplete, isSending, submit, refuse, reset };
  return { ...status, values, change, field, bind, submitWith, leave };
}

interface FormProps extends Pick<ComponentProps<"form">, "className" | "hidden" | "aria-label"> {
  readonly form: FormStatus;
  readonly children: ReactNode;
  /** The text of the button at the foot. Without it, the children include a `SubmitButton`. */
  readonly action?: string;
  /** Adds a Cancel button to the foot, which also forgets what was typed. */
  readonly cancel?: () => void;
}

export function Form({ form, children, action, cancel, className, ...attributes }: FormProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { element, refusal } = form;
  return (
    <form
      {...attributes}
      ref={element}
      className={className === undefined ? "form" : `form ${className}`}
      onSubmit={(event) => {
        event.preventDefault();
        // React passes the event of a dialog's form up to the form that opened the dialog.
        event.stopPropagation();
        form.submit();
      }}
      onInvalidCapture={(event) => {
        // The browser's own bubble would not be in the window's language.
        event.preventDefault();
        const empty = event.currentTarget.querySelector<HTMLInputElement>(":invalid");
        if (empty?.validity.valueMissing) form.refuse(createMessage("ui/field-required", { field: empty.name }));
      }}
    >
      {children}
      {refusal?.field === null && <Alert color="orange">{translateMessage(refusal.sentence)}</Alert>}
      {action !== undefined && (
        <div className="row form-foot">
          {cancel && (
            <Button
              variant="default"
              onClick={() => {
                form.reset();
                cancel();
              }}
            >
              {t("ui/cancel")}
            </Button>
          )}
          <SubmitButton form={form}>{action}</SubmitButton>
        </div>
      )}
    </form>
  );
}

export function SubmitButton({ form, ...button }: ButtonProps & { readonly form: FormStatus }): ReactElement {
  return <Button {...button} type="submit" disabled={!form.isComplete} loading={form.isSending} />;
}

/** One field with its button on the same line. The field's error does not move the button. */
export function FieldRow({ children }: { readonly children: ReactNode }): ReactElement {
  return <div className="field-row">{children}</div>;
}
