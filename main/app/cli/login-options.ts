// Parses the options that `add` and `login` share.
import { loginSchema, type SshClientType } from "../../../contract/model/inventory";
import { createMessage } from "../../../contract/i18n/message";
import { CommandAborted, type CommandContext } from "./context";

/** Maps the values of `--transport` to the stored transport names. */
export const transportsByOption: Readonly<Record<string, SshClientType>> = {
  auto: "auto",
  builtin: "built-in",
  system: "system",
};

export function parseTransport({ deps, translate }: CommandContext, name: string): SshClientType {
  const transport = Object.hasOwn(transportsByOption, name) ? transportsByOption[name] : undefined;
  if (transport !== undefined) return transport;
  deps.err(translate(createMessage("cli/transport-unknown", { transport: name })));
  throw new CommandAborted();
}

export function parsePort({ deps, translate }: CommandContext, port: string): number {
  if (/^\d+$/.test(port) && loginSchema.shape.port.safeParse(Number(port)).success) return Number(port);
  deps.err(translate(createMessage("cli/port-unknown", { port })));
  throw new CommandAborted();
}
