import { execFile } from "node:child_process";
import { access } from "node:fs/promises";
import { runFileOperationWithTimeout } from "../../../base/files/directory-queue";

const klistTimeoutMs = 5_000;

/**
 * Returns true if this computer has a valid Kerberos ticket, according to the exit code of `klist -s`. If `klist` is
 * not installed, checks whether the credential cache file exists.
 */
export async function hasKerberosTicket(environment: NodeJS.ProcessEnv): Promise<boolean> {
  const klistResult = await new Promise<"good" | "none" | "no klist">((resolve) => {
    execFile("klist", ["-s"], { env: environment, timeout: klistTimeoutMs }, (error) => {
      if (error === null) resolve("good");
      else resolve(error.code === "ENOENT" ? "no klist" : "none");
    });
  });
  if (klistResult !== "no klist") return klistResult === "good";
  const cachePath = (environment.KRB5CCNAME ?? `/tmp/krb5cc_${process.getuid?.() ?? ""}`).replace(/^FILE:/, "");
  return runFileOperationWithTimeout(cachePath, () => access(cachePath)).then(
    () => true,
    () => false,
  );
}
