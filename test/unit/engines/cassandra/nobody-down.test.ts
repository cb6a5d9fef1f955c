import { expect, it } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { catalogues } from "../../../../main/catalogue";
import "../../../../tools/setup/all-engines";

it.each(["cassandra/RowsRefused", "cassandra/LoginsUnavailable"])(
  "%s reports that no node is known to be down",
  (code) => {
    expect(formatMessage(catalogues.en, "en", { code, facts: { down: "" } })).toMatch(/: none\.$/);
  },
);
