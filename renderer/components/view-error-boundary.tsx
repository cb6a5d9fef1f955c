import { Alert, Button, Code, Group, Text, Title } from "@mantine/core";
import { useState, type ReactElement, type ReactNode } from "react";
import { ErrorBoundary, type FallbackProps } from "react-error-boundary";
import { redact } from "../../contract/logic/redact";
import { escapeInvisibleChars } from "../../contract/logic/escape-invisible";
import { useTranslator } from "../i18n/translator";

/**
 * An error boundary that shows a rendering error in place of its children, leaving the rest of the window working. `of`
 * identifies the content; changing it resets the boundary.
 */
export function ViewErrorBoundary({
  of,
  children,
}: {
  readonly of: string;
  readonly children: ReactNode;
}): ReactElement {
  return (
    <ErrorBoundary resetKeys={[of]} fallbackRender={(failed) => <ErrorFallback of={of} {...failed} />}>
      {children}
    </ErrorBoundary>
  );
}

function ErrorFallback({ of, error, resetErrorBoundary }: FallbackProps & { readonly of: string }): ReactElement {
  const { t } = useTranslator();
  const [copied, setCopied] = useState<"copied" | "not-copied" | null>(null);
  const problem = error instanceof Error ? error.message : String(error);
  const formatErrorDetails = (): string =>
    redact([navigator.userAgent, of, error instanceof Error ? error.stack : problem].join("\n"));
  const copy = (): void =>
    void navigator.clipboard.writeText(formatErrorDetails()).then(
      () => setCopied("copied"),
      () => setCopied("not-copied"),
    );
  return (
    <Alert color="red">
      <Title order={1} size="h4">
        {t("ui/view-failed")}
      </Title>
      <Text size="sm">{t("ui/view-failed.meaning")}</Text>
      <Code block my="sm">
        {escapeInvisibleChars(redact(problem))}
      </Code>
      <Group>
        <Button size="compact-sm" variant="default" onClick={resetErrorBoundary}>
          {t("ui/view-failed.reload")}
        </Button>
        <Button size="compact-sm" variant="default" onClick={copy}>
          {t("ui/view-failed.copy")}
        </Button>
        <Text size="sm" role="status">
          {copied !== null && t(`ui/view-failed.${copied}`)}
        </Text>
      </Group>
    </Alert>
  );
}
