import { expect, it } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/catalogue";
import "../../../tools/setup/all-engines";

it.each(["en", "zh-CN"] as const)("advises a Unix socket for PostgreSQL only, in %s", (language) => {
  const advise = (service: string) =>
    formatMessage(catalogues[language], language, { code: "wire/password-missing", facts: { service } });
  expect([advise("PostgreSQL"), advise("Cassandra")].map((text) => text.includes("Unix"))).toEqual([true, false]);
});
