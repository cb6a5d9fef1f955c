import type { PromptResponse, UserPrompt } from "../../../contract/model/inventory";

type WithoutId<Q> = Q extends UserPrompt ? Omit<Q, "questionId"> : never;

/**
 * Called when a secret has been accepted or rejected, by the server or by decrypting the key. It is not called if the
 * result never becomes known.
 */
export type PasswordResultCallback = (isRight: boolean) => void;

/**
 * The user's response to a prompt. The optional `reportResult` callback is called once it is known whether the secret was
 * correct.
 */
export type PrompterResult = PromptResponse & { readonly reportResult?: PasswordResultCallback };

/** Prompts the user. If no user is present, as under cron, it returns `refuse` immediately. */
export interface Prompter {
  ask(prompt: WithoutId<UserPrompt>, signal?: AbortSignal): Promise<PrompterResult>;
}
