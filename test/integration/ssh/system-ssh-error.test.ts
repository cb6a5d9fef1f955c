import { describe, expect, it } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/catalogue";
import { resolveLogin } from "../../../main/remote/ssh/config/resolve-login";
import { createSshErrorFromPattern, sshErrorPatterns } from "../../../main/remote/ssh/system/system-ssh-error";

describe("an error from the system ssh", () => {
  it("supplies every parameter that its message uses, in both languages", () => {
    const desktop = { homeDirectory: "/home/ops", user: "ops", environment: {} };
    const login = resolveLogin({ desktop, blocks: [] }, { host: "db1" });
    const unfilled = sshErrorPatterns.flatMap((reading) => {
      const { sentence } = createSshErrorFromPattern(reading, [], "", login);
      const output = [
        formatMessage(catalogues.en, "en", sentence),
        formatMessage(catalogues["zh-CN"], "zh-CN", sentence),
      ];
      return output.filter((text) => text.includes("{{"));
    });
    expect(unfilled).toEqual([]);
  });
});
