import { Alert, Button, Checkbox, Code, Group, Modal, PasswordInput, Stack, Text } from "@mantine/core";
import { IconAlertTriangle } from "@tabler/icons-react";
import { useEffect, useState, type ReactElement } from "react";
import type { PromptResponse, UserPrompt } from "../../contract/model/inventory";
import type { KeyStorageState } from "../../contract/model/ssh/secrets";
import { escapeInvisibleChars } from "../../contract/logic/escape-invisible";
import { request } from "../api";
import { useTranslator, type Translator } from "../i18n/translator";
import { unwrapOrShowError, useStore } from "../state/store";

/**
 * Shows the oldest pending password or host key prompt. Closing the dialog declines it, and pressing Enter does not
 * accept a host key.
 */
export function PromptDialog(): ReactElement | null {
  const prompt = useStore((state) => state.prompts[0]);
  return prompt === undefined ? null : <PromptForm key={prompt.questionId} question={prompt} />;
}

function getPromptTitle(prompt: UserPrompt, { t }: Translator): string {
  const file = prompt.kind === "passphrase" ? prompt.identityFile : "";
  const user = "user" in prompt ? prompt.user : "";
  return t(`ui/q.${prompt.kind}`, { node: prompt.node, file, user });
}

function PromptForm({ question }: { readonly question: UserPrompt }): ReactElement {
  const translator = useTranslator();
  const { t } = translator;
  const prompts =
    question.kind === "prompts" ? question.prompts : [{ text: getPromptTitle(question, translator), echo: false }];
  const [replies, setReplies] = useState<readonly string[]>(prompts.map(() => ""));
  const [isForAllHosts, setForAllHosts] = useState(false);
  const [isToKeep, setShouldSave] = useState(false);
  const respond = (response: PromptResponse): void =>
    void unwrapOrShowError(request("question:answer", { questionId: question.questionId, answer: response }));
  const isKey = question.kind === "host-key-unknown";
  const reply = (): PromptResponse => {
    if (isKey) return { kind: "accept" };
    return question.kind === "prompts"
      ? { kind: "replies", replies: [...replies] }
      : { kind: "secret", secret: replies[0] ?? "", keep: isToKeep, forAllHosts: isForAllHosts };
  };
  return (
    <Modal
      opened
      onClose={() => respond({ kind: "refuse" })}
      title={getPromptTitle(question, translator)}
      size="lg"
      closeButtonProps={{ "aria-label": t("ui/refuse") }}
    >
      <Stack
        component="form"
        onSubmit={(event) => {
          event.preventDefault();
          respond(reply());
        }}
      >
        {isKey && (
          <>
            <Text size="sm">{t("ui/q.host-key-help")}</Text>
            <Code block fz="md">{`${question.address}\n${question.keyType}\n${question.fingerprint}`}</Code>
          </>
        )}
        {"attempt" in question && question.attempt > 1 && (
          <Alert color="orange" icon={<IconAlertTriangle aria-hidden />}>
            {t("ui/q.wrong", { attempt: question.attempt })}
          </Alert>
        )}
        {question.kind === "engine-password" && (
          <Text size="sm">{t("ui/q.engine-password-help", { engine: question.engine })}</Text>
        )}
        <HostBanner question={question} />
        {!isKey &&
          prompts.map((prompt, at) => (
            <PasswordInput
              key={at}
              label={escapeInvisibleChars(prompt.text)}
              data-autofocus={at === 0 || undefined}
              defaultVisible={prompt.echo}
              value={replies[at] ?? ""}
              onChange={(event) => {
                const text = event.currentTarget.value;
                setReplies((now) => now.map((one, index) => (index === at ? text : one)));
              }}
            />
          ))}
        {question.kind === "password" && (
          <Checkbox
            label={t("ui/q.for-all-hosts", { user: question.user })}
            checked={isForAllHosts}
            onChange={(event) => setForAllHosts(event.currentTarget.checked)}
          />
        )}
        {!isKey && question.kind !== "prompts" && <SaveSecretCheckbox isToKeep={isToKeep} choose={setShouldSave} />}
        <Group>
          {/* Focus the reject button, so that a stray key press cannot accept an unknown host key. */}
          <Button variant="default" onClick={() => respond({ kind: "refuse" })} data-autofocus={isKey || undefined}>
            {t("ui/refuse")}
          </Button>
          <Button type="submit">{t(isKey ? "ui/accept" : "ui/answer")}</Button>
        </Group>
      </Stack>
    </Modal>
  );
}

/** A checkbox for saving the secret. If no secure key storage is available, the reason is shown instead. */
function SaveSecretCheckbox({
  isToKeep,
  choose,
}: {
  readonly isToKeep: boolean;
  readonly choose: (isToKeep: boolean) => void;
}): ReactElement | null {
  const { t } = useTranslator();
  const [storage, setStorage] = useState<KeyStorageState | null>(null);
  useEffect(() => {
    void unwrapOrShowError(request("secrets:read", undefined)).then((found) => setStorage(found?.storage ?? null));
  }, []);
  if (storage === null) return null;
  if (storage.kind === "none") return <Text size="sm">{t(`store/secrets-${storage.why}`)}</Text>;
  return (
    <Checkbox
      label={t("ui/q.keep", { backend: storage.backend })}
      checked={isToKeep}
      onChange={(event) => choose(event.currentTarget.checked)}
    />
  );
}

/** Shows the banner and instructions that the host sent with its prompt, labelled as coming from the host. */
function HostBanner({ question }: { readonly question: UserPrompt }): ReactElement | null {
  const { t } = useTranslator();
  if (question.kind !== "password" && question.kind !== "prompts") return null;
  const instructions = question.kind === "prompts" ? [question.title, question.instruction] : [];
  const bannerText = [question.banner ?? "", ...instructions].filter((text) => text !== "").join("\n");
  if (bannerText === "") return null;
  return (
    <>
      <Text size="sm">{t("ui/q.banner")}</Text>
      <Code block mah={200} style={{ overflow: "auto", whiteSpace: "pre-wrap" }}>
        {escapeInvisibleChars(bannerText)}
      </Code>
    </>
  );
}
