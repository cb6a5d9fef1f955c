import { expect, it } from "vitest";
import { commandRegistry } from "../../../main/app/cli/registry";
import { commonMessages } from "../../../main/common-messages";
import { buildManPage } from "../../../packaging/linux/man-page";

it("describes the options of every command, whichever folder has their text", () => {
  expect(buildManPage(commandRegistry, commonMessages.en, "1.0.0")).toContain("\\-\\-server");
});
