import type { Answer, Question } from "../../../contract/model/inventory";
import type { Prompter } from "../../ssh/prompter";

export interface Questions extends Prompter {
  /** Returns the prompts that are waiting for a response, oldest first. */
  open(): readonly Question[];
  /**
   * Delivers the response to a prompt. Returns false if the prompt is not pending, because each prompt accepts only one
   * response.
   */
  answer(questionId: string, answer: Answer): boolean;
  /**
   * Stops prompts for this host from expiring until the returned function is called. Used when the operator started the
   * operation and is present to respond.
   */
  hold(node: string): () => void;
  /** Declines every pending prompt. */
  close(): void;
}

interface Waiting {
  readonly question: Question;
  readonly settle: (answer: Answer) => void;
}

/** Sends the core's prompts to the UI and returns the responses. A prompt that gets no response in time is declined. */
export function createQuestions(parts: {
  readonly newId: () => string;
  readonly raised: (question: Question) => void;
  readonly settled: (questionId: string) => void;
  readonly waitMs: number;
}): Questions {
  const waiting = new Map<string, Waiting>();
  const holds = new Set<{ readonly node: string }>();

  function settle(questionId: string, answer: Answer): boolean {
    const entry = waiting.get(questionId);
    if (entry === undefined) return false;
    waiting.delete(questionId);
    parts.settled(questionId);
    entry.settle(answer);
    return true;
  }

  return {
    ask: (asked, signal) =>
      new Promise<Answer>((resolve) => {
        const question = { ...asked, questionId: parts.newId() };
        const expire = (): void => {
          if (parts.waitMs > 0 && [...holds].some(({ node }) => node === question.node))
            timer = setTimeout(expire, parts.waitMs);
          else settle(question.questionId, { kind: "refuse" });
        };
        let timer = setTimeout(expire, parts.waitMs);
        const withdraw = (): void => void settle(question.questionId, { kind: "refuse" });
        signal?.addEventListener("abort", withdraw, { once: true });
        waiting.set(question.questionId, {
          question,
          settle: (answer) => {
            clearTimeout(timer);
            signal?.removeEventListener("abort", withdraw);
            resolve(answer);
          },
        });
        parts.raised(question);
        if (signal?.aborted === true) withdraw();
      }),
    open: () => [...waiting.values()].map((entry) => entry.question),
    answer: settle,
    hold: (node) => {
      const hold = { node };
      holds.add(hold);
      return () => void holds.delete(hold);
    },
    close: () => [...waiting.keys()].forEach((questionId) => settle(questionId, { kind: "refuse" })),
  };
}
