import { createMessage } from "../../../contract/i18n/message";
import { RequestError } from "../../base/ipc/request-error";
import type { CoreDeps } from "../../base/ipc/port";

export function requirePdfPrinter({ shell: { printPdf } }: CoreDeps): NonNullable<CoreDeps["shell"]["printPdf"]> {
  if (printPdf === null) throw new RequestError("unavailable", createMessage("request/no-pdf"));
  return printPdf;
}
