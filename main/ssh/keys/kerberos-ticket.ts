import { execFile } from "node:child_process";
import { access } from "node:fs/promises";
import { inTurn } from "../../files/file-turns";

const answerMs = 5_000;

/**
 * Returns true if this computer has a valid Kerberos ticket, according to the exit code of `klist -s`. If `klist` is
 * not installed, checks whether the credential cache file exists.
 */
export async function hasTicket(environment: NodeJS.ProcessEnv): Promise<boolean> {
  const answered = await new Promise<"good" | "none" | "no klist">((resolve) => {
    execFile("klist", ["-s"], { env: environment, timeout: answerMs }, (error) => {
      if (error === null) resolve("good");
      else resolve(error.code === "ENOENT" ? "no klist" : "none");
    });
  });
  if (answered !== "no klist") return answered === "good";
  const named = (environment.KRB5CCNAME ?? `/tmp/krb5cc_${process.getuid?.() ?? ""}`).replace(/^FILE:/, "");
  return inTurn(named, () => access(named)).then(
    () => true,
    () => false,
  );
}
