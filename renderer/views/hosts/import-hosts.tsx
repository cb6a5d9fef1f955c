import {
  Alert,
  Badge,
  Button,
  Code,
  Group,
  Modal,
  NativeSelect,
  ScrollArea,
  Stack,
  Table,
  Text,
  Title,
} from "@mantine/core";
import { useDidUpdate } from "@mantine/hooks";
import { useRef, useState, type ReactElement, type ReactNode } from "react";
import type {
  ImportedHostChange,
  ImportedHost,
  ImportFormat,
  ImportOutcome,
  ImportPreview,
  ImportProblem,
} from "../../../contract/model/hosts";
import { importFormats, textEncodings, type TextEncoding } from "../../../contract/model/choices";
import type { RequestInput } from "../../../contract/ipc/channels";
import type { Message } from "../../../contract/i18n/message";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { ImportColumnMapper } from "./import-columns";
import { countImportChanges, formatSshLogin } from "./import-hosts-model";
import { ImportSheetChooser, listReadSheets } from "./import-sheets";

type ImportChoices = Partial<RequestInput<"hosts:preview-import">>;

/** The dialog for importing hosts from a file. It shows a preview and changes nothing until the user accepts it. */
export function ImportHosts({ isOpen, close }: { readonly isOpen: boolean; readonly close: () => void }): ReactElement {
  const { t } = useTranslator();
  return (
    <Modal
      opened={isOpen}
      // Do not let the dialog restore the focus on close; the caller does that. The dialog is lazily loaded, so it
      // cannot know which element had the focus before.
      returnFocus={false}
      onClose={close}
      title={t("ui/import")}
      size="min(72rem, 92vw)"
      closeButtonProps={{ "aria-label": t("ui/close") }}
      scrollAreaComponent={ScrollArea.Autosize}
    >
      <ImportForm />
    </Modal>
  );
}

function ImportForm(): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [format, setFormat] = useState("");
  const [encoding, setEncoding] = useState<TextEncoding>("UTF-8");
  const [preview, setPreview] = useState<ImportPreview | null>(null);
  const [outcome, setOutcome] = useState<ImportOutcome | null>(null);
  const [refusal, setRefusal] = useState<Message | null>(null);
  const [work, setWork] = useState<"reading" | "accepting" | null>(null);
  const selectedFormat = format === "" ? null : (format as ImportFormat);
  const chooser = useRef<HTMLButtonElement>(null);
  // When loading ends, move the focus back to the button that chooses a file. The button loses focus while it is
  // loading, which would leave keyboard users without a position.
  useDidUpdate(() => {
    if (work === null) chooser.current?.focus({ preventScroll: true });
  }, [work]);

  /**
   * Opens the file dialog and previews the hosts in the chosen file. With `isSameFile`, rereads the current file
   * with other columns, sheets or another encoding instead.
   */
  async function choose(choices: ImportChoices = {}): Promise<void> {
    // Show the loading state when a file is being chosen, but not when only the column mapping changes. The loading
    // state would take the focus away from the drop-down that the user is editing.
    if (!choices.isSameFile) setWork("reading");
    setRefusal(null);
    const found = await request("hosts:preview-import", {
      format: choices.isSameFile ? null : selectedFormat,
      encoding,
      ...choices,
    });
    setWork(null);
    if (!found.ok) return setRefusal(found.sentence);
    // If the file dialog was cancelled, keep the previous preview.
    if (found.value === null) return;
    setOutcome(null);
    setPreview(found.value);
  }

  function changeEncoding(chosen: TextEncoding): void {
    setEncoding(chosen);
    if (preview !== null) void choose({ format: selectedFormat, encoding: chosen, isSameFile: true });
  }

  async function accept(importId: string): Promise<void> {
    setWork("accepting");
    setRefusal(null);
    const done = await request("hosts:accept-import", { importId });
    setWork(null);
    if (!done.ok) return setRefusal(done.sentence);
    setPreview(null);
    setOutcome(done.value);
  }

  const changes = preview === null ? null : countImportChanges(preview);
  const hasChanges = changes !== null && changes.total > 0;
  return (
    <Stack>
      <Text size="sm">{t("ui/import.help")}</Text>
      <Group align="end">
        <NativeSelect
          label={t("ui/import.format")}
          value={format}
          onChange={(event) => setFormat(event.currentTarget.value)}
          data={[
            { value: "", label: t("ui/import.format-any") },
            ...importFormats.map((value) => ({ value, label: t(`ui/import.format.${value}`) })),
          ]}
        />
        <NativeSelect
          label={t("ui/import.encoding")}
          value={encoding}
          onChange={(event) => changeEncoding(event.currentTarget.value as TextEncoding)}
          data={textEncodings}
        />
        <Button
          ref={chooser}
          data-autofocus
          variant={preview === null ? "filled" : "default"}
          loading={work === "reading"}
          disabled={work === "accepting"}
          onClick={() => void choose()}
        >
          {t("ui/import.choose")}
        </Button>
        <Button variant="default" disabled={work !== null} onClick={() => void choose({ isFolder: true })}>
          {t("ui/import.choose-folder")}
        </Button>
        {work === "reading" && (
          <Text size="sm" lh="36px">
            {t("ui/import.reading")}
          </Text>
        )}
      </Group>
      <div aria-live="polite">
        {outcome !== null && <Alert color="green">{t("ui/import.done", { ...outcome })}</Alert>}
        {preview !== null && (
          <ImportPreviewPanel preview={preview} reread={(choices) => void choose({ ...choices, isSameFile: true })} />
        )}
      </div>
      {(refusal !== null || hasChanges) && (
        <Stack className="dialog-foot" gap="sm">
          {refusal !== null && (
            <Alert color="red" role="alert">
              {translateMessage(refusal)}
            </Alert>
          )}
          {preview !== null && hasChanges && (
            <Group justify="space-between">
              <Text size="sm">{t("ui/import.summary", { ...changes })}</Text>
              <Button
                loading={work === "accepting"}
                disabled={work === "reading"}
                onClick={() => void accept(preview.importId)}
              >
                {t("ui/import.accept")}
              </Button>
            </Group>
          )}
        </Stack>
      )}
    </Stack>
  );
}

function ImportPreviewPanel({
  preview,
  reread,
}: {
  readonly preview: ImportPreview;
  readonly reread: (choices: ImportChoices) => void;
}): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { added, changed, gone, unchangedCount, unreadable, notTaken } = preview;
  const isSame = countImportChanges(preview).total === 0;
  const isNothing = isSame && unchangedCount === 0 && gone.length === 0;
  return (
    <Stack>
      <Text size="sm">
        <Code>{escapeInvisibleChars(preview.path)}</Code>{" "}
        {unreadable[0]?.what.code !== "import/unrecognised" && t(`ui/import.format.${preview.format}`)}
        {preview.encoding !== null && ` · ${preview.encoding}`}
      </Text>
      <ImportSheetChooser sheets={preview.sheets ?? []} change={(sheets) => reread({ sheets })} />
      <ImportColumnMapper
        columns={preview.columns}
        change={(columns) => reread({ columns: [...columns], sheets: listReadSheets(preview.sheets) })}
      />
      {isNothing && (
        <Alert color="orange">{t(unreadable.length > 0 ? "ui/import.nothing-read" : "ui/import.no-hosts")}</Alert>
      )}
      {isSame && !isNothing && <Alert color="blue">{t("ui/import.no-change", { count: unchangedCount })}</Alert>}
      <ImportProblems code="ui/import.unreadable" colour="red" problems={unreadable} />
      <HostTable
        code="ui/import.added"
        about="ui/import.login"
        colour="green"
        rows={added.map((host) => ({ host, about: formatSshLogin(host.login) }))}
      />
      <HostTable
        code="ui/import.changed"
        about="ui/import.change"
        colour="blue"
        rows={changed.map(({ host, changes }) => ({ host, about: <FieldChanges changes={changes} /> }))}
      />
      <HostTable
        code="ui/import.gone"
        about="ui/import.fate"
        colour="orange"
        rows={gone.map(({ host, kept }) => ({
          host,
          about: kept === null ? t("ui/import.removed") : translateMessage(kept),
        }))}
      />
      <ImportProblems code="ui/import.not-taken" colour="gray" problems={notTaken} />
    </Stack>
  );
}

/** The maximum number of rows rendered per section. The count in the heading still includes all rows. */
const maxRows = 500;

function PreviewSection({
  code,
  colour,
  count,
  children,
}: {
  readonly code: string;
  readonly colour: string;
  readonly count: number;
  readonly children: ReactNode;
}): ReactElement | null {
  const { t } = useTranslator();
  if (count === 0) return null;
  return (
    <section aria-label={t(code)}>
      <Group gap="xs" mb={4}>
        <Title order={3} size="h5">
          {t(code)}
        </Title>
        <Badge color={colour} variant="light" autoContrast c="var(--mantine-color-text)">
          {count}
        </Badge>
      </Group>
      {children}
      {count > maxRows && <Text size="sm">{t("ui/import.more", { count: count - maxRows })}</Text>}
    </section>
  );
}

function HostTable({
  code,
  about,
  colour,
  rows,
}: {
  readonly code: string;
  /** The translation key for the header of the preview table's middle column. */
  readonly about: string;
  readonly colour: string;
  readonly rows: readonly { readonly host: ImportedHost; readonly about: ReactNode }[];
}): ReactElement | null {
  const { t } = useTranslator();
  return (
    <PreviewSection code={code} colour={colour} count={rows.length}>
      <Table verticalSpacing={4} layout="fixed">
        <Table.Thead>
          <Table.Tr>
            <Table.Th w="28%">{t("ui/import.host")}</Table.Th>
            <Table.Th>{t(about)}</Table.Th>
            <Table.Th w="24%">{t("ui/import.groups")}</Table.Th>
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {rows.slice(0, maxRows).map(({ host, about }) => (
            <Table.Tr key={host.name}>
              <Table.Td style={{ overflowWrap: "anywhere" }}>{escapeInvisibleChars(host.name)}</Table.Td>
              <Table.Td style={{ overflowWrap: "anywhere" }}>
                {typeof about === "string" ? escapeInvisibleChars(about) : about}
              </Table.Td>
              <Table.Td style={{ overflowWrap: "anywhere" }}>{escapeInvisibleChars(host.groups.join(", "))}</Table.Td>
            </Table.Tr>
          ))}
        </Table.Tbody>
      </Table>
    </PreviewSection>
  );
}

function FieldChanges({ changes }: { readonly changes: readonly ImportedHostChange[] }): ReactElement {
  const { t } = useTranslator();
  const formatValue = (value: string | null): string =>
    value === null || value === "" ? t("ui/import.left-out") : escapeInvisibleChars(value);
  return (
    <>
      {changes.map(({ field, before, after }) => (
        <Text key={field} size="sm">
          {`${t(`ui/import.field.${field}`)}: ${formatValue(before)} → ${formatValue(after)}`}
        </Text>
      ))}
    </>
  );
}

function ImportProblems({
  code,
  colour,
  problems,
}: {
  readonly code: string;
  readonly colour: string;
  readonly problems: readonly ImportProblem[];
}): ReactElement | null {
  const { translateMessage } = useTranslator();
  return (
    <PreviewSection code={code} colour={colour} count={problems.length}>
      <Stack gap={4}>
        {problems.slice(0, maxRows).map(({ file, line, what }, at) => (
          <Text key={at} size="sm" style={{ overflowWrap: "anywhere" }}>
            <Code>{escapeInvisibleChars(line === null ? file : `${file}:${line}`)}</Code> {translateMessage(what)}
          </Text>
        ))}
      </Stack>
    </PreviewSection>
  );
}
