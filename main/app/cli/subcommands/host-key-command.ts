import { createMessage } from "../../../../contract/i18n/message";
import type { Login } from "../../../../contract/model/inventory";
import type { HostKeys } from "../../../../contract/model/ssh/host-keys";
import { failCommand, sendCoreRequest, UsageError, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";

export const hostKeyCommand: CliCommandUsingBackend = {
  name: "host-key",
  arguments: "<host>",
  options: ["replace-with", "reason"],
  examples: ["host-key db-2", "host-key db-2 --replace-with SHA256:FINGERPRINT --reason reinstalled"],
  access: "read",
  run: async (context, [host = ""], { "replace-with": fingerprint, reason = "" }) => {
    if (fingerprint !== undefined && reason === "")
      throw new UsageError([createMessage("cli/option-needs", { name: "--replace-with", other: "--reason" })]);
    const login = await findLogin(context, host);
    const seen = await sendCoreRequest(context, "host-key:read", { login });
    const keys = fingerprint === undefined ? seen : await replaceKey(context, login, seen, { fingerprint, reason });
    printKeys(context, keys);
    return keys.presented.some((one) => isKnown(keys, one.fingerprint)) ? 0 : 1;
  },
};

/** A saved login supplies the port and the jump hosts. Any other host, such as a jump host, is left to ssh_config. */
async function findLogin(context: CommandContext, host: string): Promise<Login> {
  for (const { clusterId } of await sendCoreRequest(context, "fleet:read", undefined)) {
    const nodes = await sendCoreRequest(context, "logins:read", { clusterId });
    const saved = nodes.find(({ node, login }) => node === host || login.host === host);
    if (saved !== undefined) return saved.login;
  }
  return { host };
}

function isKnown({ known }: HostKeys, fingerprint: string): boolean {
  return known.some((one) => one.fingerprint === fingerprint);
}

async function replaceKey(
  context: CommandContext,
  login: Login,
  seen: HostKeys,
  { fingerprint, reason }: { readonly fingerprint: string; readonly reason: string },
): Promise<HostKeys> {
  if (isKnown(seen, fingerprint)) return seen;
  const { name, known, presented } = seen;
  const [old] = known;
  if (old === undefined) return failCommand(context, createMessage("cli/host-key.none-known", { name }));
  if (!presented.some((one) => one.fingerprint === fingerprint))
    return failCommand(context, createMessage("cli/host-key.not-presented", { name, fingerprint }));
  const fingerprints = { oldFingerprint: old.fingerprint, newFingerprint: fingerprint };
  return sendCoreRequest(context, "host-key:replace", { login, typed: name, reason, ...fingerprints });
}

function printKeys(context: CommandContext, keys: HostKeys): void {
  const { deps, translate } = context;
  context.data({ hostKeys: keys });
  for (const key of keys.known) deps.out(translate(createMessage("cli/host-key.known", key)));
  for (const key of keys.presented) deps.out(translate(createMessage("cli/host-key.presented", key)));
}
