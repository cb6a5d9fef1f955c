import type { ReactElement } from "react";
import type { Environment } from "../../contract/model/inventory";
import { useTranslator } from "../i18n/translator";

/** A tag showing a cluster's environment. Production is highlighted. */
export function EnvironmentTag({ environment }: { readonly environment: Environment | null }): ReactElement | null {
  const { t } = useTranslator();
  if (environment === null) return null;
  return <span className={`tag ${environment}`}>{t(`ui/environment.${environment}`)}</span>;
}
