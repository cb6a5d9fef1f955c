import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { RequestName } from "../../../contract/ipc/channel-names";
import { writeFileAtomically } from "../../base/store/write-file";
import type { ControlAnswer, ControlRequest } from "../../base/ipc/control-protocol";
import type { BackendApi } from "../../base/ipc/port";
import { type RequestCaller, runAsCaller } from "../../base/ipc/caller";

/** Runs a client's request in its name, with the file that it sent or is to receive. */
export async function serveRequest(
  { core, directory }: { readonly core: Pick<BackendApi, "handle">; readonly directory: string },
  caller: Omit<RequestCaller, "files">,
  name: RequestName,
  { argument, file }: Pick<ControlRequest, "argument" | "file">,
): Promise<ControlAnswer> {
  const saved = { scratch: "", name: "", needsPrinting: false };
  const files: RequestCaller["files"] = {
    chooseSavePath: (suggestedName) => {
      saved.scratch ||= mkdtempSync(join(tmpdir(), "evenkeel-export-"));
      saved.name = suggestedName;
      return Promise.resolve(join(saved.scratch, "file"));
    },
    printPdf: (html) => {
      saved.needsPrinting = true;
      return Promise.resolve(Buffer.from(html));
    },
    chooseOpenPath: () => {
      if (file === undefined) return Promise.resolve(null);
      // Imported hosts are compared by their file's path, so it must be the same next time.
      const path = join(directory, "imports", basename(file.name));
      mkdirSync(join(directory, "imports"), { recursive: true, mode: 0o700 });
      writeFileAtomically(path, Buffer.from(file.base64, "base64"));
      return Promise.resolve(path);
    },
  };
  try {
    const reply = await runAsCaller({ ...caller, files }, () => core.handle(name, argument as never));
    if (!reply.ok || saved.scratch === "") return { reply };
    return {
      reply,
      file: {
        name: saved.name,
        needsPrinting: saved.needsPrinting,
        base64: readFileSync(join(saved.scratch, "file"), "base64"),
      },
    };
  } finally {
    if (saved.scratch !== "") rmSync(saved.scratch, { recursive: true, force: true });
  }
}
