import type { PromptResponse, UserPrompt } from "../../../contract/model/inventory";
import type { Prompter } from "../../ssh/prompter";

export interface PromptQueue extends Prompter {
  /** Returns the prompts that are waiting for a response, oldest first. */
  open(): readonly UserPrompt[];
  /**
   * Delivers the response to a prompt. Returns false if the prompt is not pending, because each prompt accepts only one
   * response.
   */
  answer(questionId: string, answer: PromptResponse): boolean;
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
  readonly settle: (answer: PromptResponse) => void;
}

/** Sends the core's prompts to the UI and returns the responses. A prompt that gets no response in time is declined. */
export function createPromptQueue(deps: {
  readonly newId: () => string;
  readonly raised: (question: UserPrompt) => void;
  readonly settled: (questionId: string) => void;
  readonly waitMs: number;
}): PromptQueue {
  const waiting = new Map<string, PendingPrompt>();
  const holds = new Set<{ readonly node: string }>();

  function resolvePrompt(questionId: string, answer: PromptResponse): boolean {
    const entry = waiting.get(questionId);
    if (entry === undefined) return false;
    waiting.delete(questionId);
    deps.settled(questionId);
    entry.settle(answer);
    return true;
  }

  return {
    ask: (request, signal) =>
      new Promise<PromptResponse>((resolve) => {
        const question = { ...request, questionId: deps.newId() };
        const expire = (): void => {
          if (deps.waitMs > 0 && [...holds].some(({ node }) => node === question.node))
            timer = setTimeout(expire, deps.waitMs);
          else resolvePrompt(question.questionId, { kind: "refuse" });
        };
        let timer = setTimeout(expire, deps.waitMs);
        const withdraw = (): void => void resolvePrompt(question.questionId, { kind: "refuse" });
        signal?.addEventListener("abort", withdraw, { once: true });
        waiting.set(question.questionId, {
          question,
          settle: (answer) => {
            clearTimeout(timer);
            signal?.removeEventListener("abort", withdraw);
            resolve(answer);
          },
        });
        deps.raised(question);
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
