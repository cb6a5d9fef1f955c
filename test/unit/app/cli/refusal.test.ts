import { expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { printPlanRefusalReasons } from "../../../../main/app/cli/approve-plan";
import { createOutput } from "../../../../main/app/cli/output";

it("prints each sudoers line of a refusal on an indented line of its own", () => {
  const lines: string[] = [];
  const output = createOutput({ out: (line) => lines.push(line) }, "en", { isJson: false, isPlain: true });
  const rule = "ops ALL=(postgres) NOPASSWD: /usr/bin/pg_ctl promote";
  printPlanRefusalReasons(output, [createMessage("probe/service-refuses", { problem: `Add:\n${rule}\nThen retry` })]);
  expect(lines).toContain(`  ${rule}`);
});
