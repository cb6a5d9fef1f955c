import { Alert, Button, Group, Stack, Text, Title } from "@mantine/core";
import { useEffect, useState, type ReactElement } from "react";
import type { SavedSecrets, SecretName } from "../../../contract/model/ssh/secrets";
import { request } from "../../api";
import { useTranslator, type Translator } from "../../i18n/translator";
import { unwrapOrShowError } from "../../state/store";

/** Lists the saved passwords and passphrases by name, without their values, and lets the user delete them. */
export function SavedSecretsSettings(): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [secrets, setSecrets] = useState<SavedSecrets | null>(null);
  useEffect(() => {
    void unwrapOrShowError(request("secrets:read", undefined)).then(setSecrets);
  }, []);
  const forget = async (name: SecretName | null): Promise<void> => {
    const now = await unwrapOrShowError(request("secrets:forget", { name }));
    if (now !== null) setSecrets(now);
  };
  return (
    <Stack mt="xl" gap="xs">
      <Title order={2} size="h3">
        {t("ui/secrets")}
      </Title>
      {secrets !== null && (
        <>
          <Text size="sm">{describeKeyStorage(secrets, t)}</Text>
          {secrets.problem !== null && <Alert color="orange">{translateMessage(secrets.problem)}</Alert>}
          {secrets.kept.length === 0 && <Text size="sm">{t("ui/secrets.none")}</Text>}
          {secrets.kept.map(({ name, keptAt }) => (
            <Group key={JSON.stringify(name)} justify="space-between" wrap="nowrap">
              <Text size="sm" style={{ overflowWrap: "anywhere" }}>
                {describeSecret(name, t)}
                <Text span c="dimmed">
                  {` · ${t("ui/secrets.kept-at", { keptAt })}`}
                </Text>
              </Text>
              <Button
                variant="default"
                flex="none"
                aria-label={`${t("ui/secrets.forget")}: ${describeSecret(name, t)}`}
                onClick={() => void forget(name)}
              >
                {t("ui/secrets.forget")}
              </Button>
            </Group>
          ))}
          {secrets.kept.length > 1 && (
            <Group>
              <Button variant="default" onClick={() => void forget(null)}>
                {t("ui/secrets.forget-all")}
              </Button>
            </Group>
          )}
        </>
      )}
    </Stack>
  );
}

function describeKeyStorage({ storage }: SavedSecrets, t: Translator["t"]): string {
  return storage.kind === "real"
    ? t("ui/secrets.storage", { backend: storage.backend })
    : t(`store/secrets-${storage.why}`);
}

function describeSecret(name: SecretName, t: Translator["t"]): string {
  if (name.kind !== "password") return t(`ui/secrets.${name.kind}`, name);
  return name.node === null
    ? t("ui/secrets.password-all", { user: name.user })
    : t("ui/secrets.password", { user: name.user, node: name.node });
}
