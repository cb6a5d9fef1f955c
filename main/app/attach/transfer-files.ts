import { readFile, stat } from "node:fs/promises";
import { basename } from "node:path";
import { createMessage } from "../../../contract/i18n/message";
import type { RequestName } from "../../../contract/ipc/channel-names";
import type { RequestInput } from "../../../contract/ipc/channels";
import type { ControlClient } from "../../base/ipc/control-client";
import type { ControlAnswer, TransferredFile } from "../../base/ipc/control-protocol";
import { RequestError } from "../../base/ipc/request-error";
import type { DesktopServices } from "../../base/ipc/port";
import { writeFileAtomically } from "../../base/store/write-file";

const maxUploadBytes = 32 << 20;

/** Sends a request to a core in another process, with the file that it imports, and saves the file that it produces. */
export async function sendWithFiles(
  client: ControlClient,
  shell: DesktopServices,
  name: RequestName,
  argument: unknown,
): Promise<ControlAnswer["reply"]> {
  const needsFile = name === "hosts:preview-import" && (argument as RequestInput<typeof name>).isSameFile !== true;
  const { reply, file } = await client.send(name, argument, needsFile ? await chooseUpload(shell) : undefined);
  return reply.ok && file !== undefined ? { ok: true, value: await saveDownload(shell, file) } : reply;
}

async function chooseUpload(shell: DesktopServices): Promise<TransferredFile | undefined> {
  const path = await shell.chooseOpenPath(false);
  if (path === null) return undefined;
  const found = await stat(path);
  if (!found.isFile() || found.size > maxUploadBytes)
    throw new RequestError("refused", createMessage("attach/not-one-file", { path, bytes: maxUploadBytes }));
  return { name: basename(path), base64: await readFile(path, "base64") };
}

async function saveDownload(
  shell: DesktopServices,
  { name, base64, needsPrinting }: TransferredFile,
): Promise<{ readonly path: string } | null> {
  const bytes = Buffer.from(base64, "base64");
  const content = needsPrinting === true ? await shell.printPdf?.(bytes.toString()) : bytes;
  if (content === undefined) throw new RequestError("unavailable", createMessage("request/no-pdf"));
  const path = await shell.chooseSavePath(basename(name));
  if (path === null) return null;
  writeFileAtomically(path, content);
  return { path };
}
