import type { PromptResponse, UserPrompt } from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { listSecretNamesForPrompt } from "../../fleet/credentials/saved-secrets";
import type { BackendApi } from "../../base/ipc/port";
import type { PromptInput, CommandOutput } from "./context";
import { toOneLine } from "./output";

/**
 * Creates the CLI's handler for host key and password prompts, which are handled one at a time. A host key is accepted
 * only if it was passed with --accept-host-key. A secret is read from the terminal if `canPrompt` is set. Any other
 * prompt is declined with an explanation, except during a discovery, whose result names the cause.
 */
export function createPromptHandler(
  core: BackendApi,
  output: CommandOutput,
  acceptedHostKeys: readonly string[],
  canPrompt: boolean,
): (prompt: UserPrompt) => void {
  const { deps, translate } = output;
  const input = canPrompt && deps.input?.isTerminal === true ? deps.input : null;
  const open = new Map<string, AbortController>();
  let isDiscovering = false;
  core.onEvent((name, payload) => {
    isDiscovering ||= name === "discovery:progress";
    if (name === "question:settled") open.get((payload as Pick<UserPrompt, "questionId">).questionId)?.abort();
  });

  async function getResponse(prompt: UserPrompt, signal: AbortSignal): Promise<PromptResponse> {
    if (prompt.kind === "host-key-unknown") {
      if (acceptedHostKeys.includes(prompt.fingerprint)) return { kind: "accept" };
    } else if (input !== null) return promptOperator(input, output, prompt, signal);
    if (isDiscovering) return { kind: "refuse" };
    const params = {
      node: prompt.node,
      ...("fingerprint" in prompt && { fingerprint: prompt.fingerprint }),
      ...("engine" in prompt && { service: prompt.engine }),
      ...("user" in prompt && { user: prompt.user }),
    };
    const wasRejected = prompt.kind === "engine-password" && prompt.attempt > 1;
    deps.err(translate(createMessage(wasRejected ? "cli/asked.rejected" : `cli/asked.${prompt.kind}`, params)));
    if (await isSecretSaved(core, prompt)) deps.err(translate(createMessage("cli/kept-by-the-app")));
    return { kind: "refuse" };
  }

  let queue = Promise.resolve();
  return (prompt) => {
    const { questionId } = prompt;
    const withdrawn = new AbortController();
    open.set(questionId, withdrawn);
    queue = queue.then(async () => {
      if (!withdrawn.signal.aborted)
        await core.handle("question:answer", { questionId, answer: await getResponse(prompt, withdrawn.signal) });
      open.delete(questionId);
    });
  };
}

type SecretPrompt = Exclude<UserPrompt, { kind: "host-key-unknown" }>;

/** A command that opens a second core, as `add` does for the start check, must not ask for each password again. */
const typedSecrets = new WeakMap<PromptInput, Map<string, string>>();

async function promptOperator(
  input: PromptInput,
  { deps, translate }: CommandOutput,
  prompt: SecretPrompt,
  signal: AbortSignal,
): Promise<PromptResponse> {
  if (prompt.kind !== "prompts") {
    if (prompt.attempt > 1) deps.err(translate(createMessage("cli/prompt.again")));
    const typed = typedSecrets.get(input) ?? new Map<string, string>();
    const name = JSON.stringify(listSecretNamesForPrompt(prompt)[0]);
    const question = toOneLine(`${translate(describePrompt(prompt))} `);
    const earlier = prompt.attempt > 1 ? undefined : typed.get(name);
    const secret = earlier ?? (await input.read(question, { isSecret: true, signal }));
    if (secret === null) return { kind: "refuse" };
    typedSecrets.set(input, typed.set(name, secret));
    return { kind: "secret", secret, keep: false };
  }
  const replies: string[] = [];
  for (const { text, echo } of prompt.prompts) {
    const reply = await input.read(toOneLine(`(${prompt.node}) ${text}`), { isSecret: !echo, signal });
    if (reply === null) return { kind: "refuse" };
    replies.push(reply);
  }
  return { kind: "replies", replies };
}

function describePrompt(prompt: Exclude<SecretPrompt, { kind: "prompts" }>): Message {
  return prompt.kind === "passphrase"
    ? createMessage("cli/prompt.passphrase", { file: prompt.identityFile })
    : createMessage(`cli/prompt.${prompt.kind}`, {
        user: prompt.user,
        node: prompt.node,
        ...("engine" in prompt && { service: prompt.engine }),
      });
}

/** Returns true if the desktop app has saved the requested secret. The CLI cannot decrypt saved secrets. */
async function isSecretSaved(core: BackendApi, prompt: UserPrompt): Promise<boolean> {
  const reply = await core.handle("secrets:read", undefined);
  const names = listSecretNamesForPrompt(prompt).map((name) => JSON.stringify(name));
  return reply.ok && reply.value.kept.some(({ name }) => names.includes(JSON.stringify(name)));
}
