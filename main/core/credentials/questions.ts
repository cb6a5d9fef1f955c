import type { Answer, Question } from "../../../contract/model/inventory";
import type { Prompter } from "../../ssh/prompter";

export interface Questions extends Prompter {
  /** Questions that wait for an answer, oldest first. */
  open(): readonly Question[];
  /** True when such a question was waiting; a question is answered once. */
  answer(questionId: string, answer: Answer): boolean;
  /** Until the returned function is called, prompts for this host do not expire: the operator started the work and is answering. */
  hold(node: string): () => void;
  /** Answers every open question with `refuse`. */
  close(): void;
}

interface Waiting {
  readonly question: Question;
  readonly settle: (answer: Answer) => void;
}

/** Brings questions of the core to the view and the answers back; a question nobody answers in time is refused. */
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
