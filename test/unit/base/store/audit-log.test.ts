import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { z } from "zod";
import { verifyAuditLog } from "../../../../main/base/store/audit-log";

it.each(['{"previous":', "null", "[]", ""])("a line with the right digest and the body '%s' is damaged", (body) => {
  const line = `${createHash("sha256").update(body).digest("hex")} ${body}\n`;
  expect(verifyAuditLog(line, z.string())).toMatchObject({ records: [], corruptLine: 1 });
});
