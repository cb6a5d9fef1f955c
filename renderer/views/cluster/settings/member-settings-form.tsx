import { Alert, Anchor, Button, Checkbox, Group, NativeSelect, SimpleGrid, Stack, TextInput } from "@mantine/core";
import { useEffect, useState, type ReactElement } from "react";
import type { SettingValue } from "../../../../contract/model/inventory";
import type { MemberSetting, MemberSettings, SettingsChange } from "../../../../contract/model/settings";
import { request } from "../../../api";
import { useTranslator } from "../../../i18n/translator";
import type { Message } from "../../../../contract/i18n/message";
import { groupSettings } from "./setting-groups";
import { WholeNumberInput } from "../../../components/whole-number-input";

interface Props {
  readonly clusterId: string;
  readonly engine: string;
}

/**
 * A form showing a member's discovered settings and the user's overrides. Changes can be saved for one member or all
 * members.
 */
export function MemberSettingsForm({ clusterId, engine }: Props): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [problem, setProblem] = useState<Message | null>(null);
  const [members, setMembers] = useState<readonly MemberSettings[]>([]);
  const [chosen, setChosen] = useState<string | null>(null);
  const [change, setChange] = useState<SettingsChange>({});
  const [isForAll, setForAll] = useState(false);
  useEffect(() => {
    void request("settings:read", { clusterId }).then((reply) =>
      reply.ok ? setMembers(reply.value) : setProblem(reply.sentence),
    );
  }, [clusterId]);
  const member = members.find((one) => one.member === chosen) ?? members[0];
  const save = async (): Promise<void> => {
    if (member === undefined) return;
    const names = isForAll ? members.map((one) => one.member) : [member.member];
    const reply = await request("settings:change", { clusterId, members: names, change });
    setProblem(reply.ok ? null : reply.sentence);
    if (!reply.ok) return;
    setMembers(reply.value);
    setChange({});
  };
  return (
    <Stack
      component="form"
      onSubmit={(event) => {
        event.preventDefault();
        void save();
      }}
    >
      <NativeSelect
        label={t("ui/correct.member")}
        data={members.map((one) => one.member)}
        value={member?.member ?? ""}
        onChange={(event) => {
          setChosen(event.currentTarget.value);
          setChange({});
        }}
      />
      {member !== undefined &&
        groupSettings(member.settings).map(({ group, settings, startsOpen }) => (
          <details key={group} open={startsOpen}>
            <summary className="strong">
              {t(`ui/correct.group.${group}`)}{" "}
              {settings.some(({ isChanged }) => isChanged) && <span className="tag">{t("ui/correct.changed")}</span>}
            </summary>
            <SimpleGrid cols={{ base: 1, sm: 2 }} mt={6} verticalSpacing="xs" style={{ alignItems: "end" }}>
              {settings.map((setting) => (
                <SettingField
                  key={`${member.member} ${setting.name}`}
                  label={t(`${engine}/setting.${setting.name}`)}
                  setting={setting}
                  given={change[setting.name]}
                  give={(value) => setChange((now) => applySettingEdit(now, setting, value))}
                />
              ))}
            </SimpleGrid>
          </details>
        ))}
      <Group className="settings-foot" justify="space-between">
        {problem !== null && (
          <Alert color="orange" w="100%">
            {translateMessage(problem)}
          </Alert>
        )}
        <Checkbox
          label={t("ui/correct.for-all")}
          description={t("ui/correct.for-all-help")}
          checked={isForAll}
          onChange={(event) => setForAll(event.currentTarget.checked)}
        />
        <Button type="submit" disabled={Object.keys(change).length === 0}>
          {t("ui/correct.save")}
        </Button>
      </Group>
    </Stack>
  );
}

/**
 * Adds an edited setting to the pending changes, or removes it from them if the value equals the saved one. Sending
 * only changed settings keeps "Apply to all members" from overwriting each server's other settings.
 */
function applySettingEdit(
  now: SettingsChange,
  { name, value }: MemberSetting,
  given: SettingValue | null,
): SettingsChange {
  const { [name]: _, ...others } = now;
  return given === value ? others : { ...others, [name]: given };
}

interface SettingFieldProps {
  readonly label: string;
  readonly setting: MemberSetting;
  /** The unsaved value. Null resets the setting to its discovered value. */
  readonly given: SettingValue | null | undefined;
  readonly give: (value: SettingValue | null) => void;
}

function SettingField({ label, setting, given, give }: SettingFieldProps): ReactElement {
  const { t } = useTranslator();
  const { name, kind, found, isChanged } = setting;
  const value = given === undefined ? setting.value : (given ?? found);
  const isOverridden = given === undefined ? isChanged : given !== null && given !== found;
  const foundText = found === null || found === "" ? t("ui/correct.nothing") : String(found);
  const description = isOverridden ? (
    <>
      {t("ui/correct.found", { found: foundText })}{" "}
      <Anchor component="button" type="button" size="xs" onClick={() => give(isChanged ? null : setting.value)}>
        {t("ui/correct.back")}
      </Anchor>
    </>
  ) : undefined;
  switch (kind) {
    case "flag":
      return (
        <Checkbox
          label={label}
          description={description}
          checked={value === true}
          onChange={(event) => give(event.currentTarget.checked)}
        />
      );
    case "number":
      return (
        <WholeNumberInput
          label={label}
          description={description}
          value={typeof value === "number" ? value : null}
          change={(next) => next !== null && give(next)}
          min={0}
          max={/port$/i.test(name) ? 65_535 : Number.MAX_SAFE_INTEGER}
        />
      );
    case "text":
      return (
        <TextInput
          label={label}
          description={description}
          value={typeof value === "string" ? value : ""}
          onChange={(event) => give(event.currentTarget.value)}
        />
      );
  }
}
