import { execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readFileBytes } from "../../../base/files/regular-file";
import { getKeyType } from "../keys/public-key";
import { getErrorText } from "../ssh-error";

const maxFileBytes = 64 * 2 ** 20;
const krlMagic = Buffer.from("SSHKRL\n\0", "latin1");
const sshKeygenTimeoutMs = 10_000;

/** Thrown if a revoked keys file cannot be read or parsed. As in OpenSSH, all host keys are then rejected. */
class RevocationListError extends Error {
  constructor(
    readonly path: string,
    problem: string,
  ) {
    super(problem);
  }
}

/**
 * Returns the first `RevokedHostKeys` file that revokes a host key, or null if none does. Rejects if a file cannot be
 * read or parsed.
 */
export async function findRevocationListWithKey(files: readonly string[], key: Buffer): Promise<string | null> {
  for (const file of files) {
    const bytes = await readFileBytes(file, maxFileBytes).catch((error: unknown) => {
      throw new RevocationListError(file, getErrorText(error));
    });
    const isKrl = bytes.subarray(0, krlMagic.length).equals(krlMagic);
    if (isKrl ? await isInKrl(file, key) : isListed(bytes.toString("latin1"), file, key)) return file;
  }
  return null;
}

/**
 * Returns true if a plain-text revocation list contains the key. For example:
 * ```
 * # retired 2026
 * ssh-ed25519 AAAAC3Nz… comment
 * ```
 */
function isListed(text: string, file: string, key: Buffer): boolean {
  for (const [index, raw] of text.split("\n").entries()) {
    const line = raw.trim();
    if (line === "" || line.startsWith("#")) continue;
    const [type = "", base64 = ""] = line.split(/[ \t]+/);
    const listed = Buffer.from(base64, "base64");
    if (listed.length === 0 || getKeyType(listed) !== type)
      throw new RevocationListError(`${file}:${index + 1}`, "ssh/revoked.no-key");
    if (listed.equals(key)) return true;
  }
  return false;
}

/**
 * Checks a binary key revocation list (KRL) with ssh-keygen, because the format can identify keys in five ways and may
 * gain more.
 */
async function isInKrl(file: string, key: Buffer): Promise<boolean> {
  const directory = await mkdtemp(join(tmpdir(), "evenkeel-krl-"));
  try {
    const path = join(directory, "key.pub");
    await writeFile(path, `${getKeyType(key)} ${key.toString("base64")}\n`);
    const output = await new Promise<string>((resolve) =>
      execFile("ssh-keygen", ["-Q", "-f", file, path], { timeout: sshKeygenTimeoutMs }, (error, stdout, stderr) =>
        resolve(`${error === null ? "" : String(error.code)} ${stdout}${stderr}`.trim()),
      ),
    );
    // ssh-keygen prints `/tmp/…/key.pub: ok`, or exits with 1 and prints `/tmp/…/key.pub: REVOKED`.
    if (/^\/.*: ok$/.test(output) || /^[A-Za-z]:\\.*: ok$/.test(output)) return false;
    if (/^1 .*: REVOKED$/.test(output)) return true;
    throw new RevocationListError(file, output.startsWith("ENOENT") ? "ssh/revoked.no-ssh-keygen" : output);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
