import type { PromptResponse, UserPrompt } from "../../../contract/model/inventory";
import type { Prompter } from "../../remote/ssh/prompter";

export interface PromptQueue extends Prompter {
  /** Returns the prompts that are waiting for a response, oldest first. */
  open(): readonly UserPrompt[];
  /**
   * Delivers the response to a prompt. Returns false if the prompt is not pending, because each prompt accepts only one
   * response.
   */
  answer(questionId: string, response: PromptResponse): boolean;
  /**
   * Keeps this host's prompts from timing out until the returned function is called. Used during operations that the
   * operator started, because someone is then present to respond.
   */
  hold(node: string): () => void;
  /** Declines every pending prompt. */
  close(): void;
}

interface PendingPrompt {
  readonly question: UserPrompt;
  readonly settle: (response: PromptResponse) => void;
}

/** Sends the core's prompts to the UI and returns the responses. A prompt that gets no response in time is declined. */
export function createPromptQueue(deps: {
  readonly newId: () => string;
  readonly raised: (prompt: UserPrompt) => void;
  readonly settled: (questionId: string) => void;
  readonly waitMs: number;
}): PromptQueue {
  const waiting = new Map<string, PendingPrompt>();
  const holds = new Set<{ readonly node: string }>();

  function resolvePrompt(questionId: string, response: PromptResponse): boolean {
    const entry = waiting.get(questionId);
    if (entry === undefined) return false;
    waiting.delete(questionId);
    deps.settled(questionId);
    entry.settle(response);
    return true;
  }

  return {
    ask: (request, signal) =>
      new Promise<PromptResponse>((resolve) => {
        const prompt = { ...request, questionId: deps.newId() };
        const expire = (): void => {
          if (deps.waitMs > 0 && [...holds].some(({ node }) => node === prompt.node))
            timer = setTimeout(expire, deps.waitMs);
          else resolvePrompt(prompt.questionId, { kind: "refuse" });
        };
        let timer = setTimeout(expire, deps.waitMs);
        const withdraw = (): void => void resolvePrompt(prompt.questionId, { kind: "refuse" });
        signal?.addEventListener("abort", withdraw, { once: true });
        waiting.set(prompt.questionId, {
          question: prompt,
          settle: (response) => {
            clearTimeout(timer);
            signal?.removeEventListener("abort", withdraw);
            resolve(response);
          },
        });
        deps.raised(prompt);
        if (signal?.aborted === true) withdraw();
      }),
    open: () => [...waiting.values()].map((entry) => entry.question),
    answer: resolvePrompt,
    hold: (node) => {
      const hold = { node };
      holds.add(hold);
      return () => void holds.delete(hold);
    },
    close: () => [...waiting.keys()].forEach((questionId) => resolvePrompt(questionId, { kind: "refuse" })),
  };
}
