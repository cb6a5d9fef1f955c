import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createPasswordCache } from "../../../../main/fleet/credentials/passwords";
import { createPromptQueue } from "../../../../main/fleet/credentials/prompts";
import { startDeadlineCountdown } from "../../../../main/remote/probe/wire/call-timer";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const openQuestions = () =>
  createPromptQueue({ newId: () => "q", raised: () => undefined, settled: () => undefined, waitMs: 60_000 });

it("does not count the time spent typing a password against a call's deadline", async () => {
  const questions = openQuestions();
  const passwords = createPasswordCache(questions, () => "shop");
  const remainingMs = startDeadlineCountdown(5_000, passwords, "db-1");
  const taken = passwords.take("db-1", { service: "Redis", user: "", target: { kind: "socket", path: "/run/r" } });
  await vi.advanceTimersByTimeAsync(20_000);
  questions.answer("q", { kind: "secret", secret: "right", keep: false });
  await taken;
  await vi.advanceTimersByTimeAsync(1_000);
  expect(remainingMs()).toBe(4_000);
});

it("leaves a prompt open for as long as a discovery waits for it", async () => {
  const questions = openQuestions();
  const release = questions.hold("db-1");
  const answer = questions.ask({ kind: "sudo-password", node: "db-1", user: "ops", attempt: 1 });
  await vi.advanceTimersByTimeAsync(600_000);
  expect(questions.open()).toHaveLength(1);
  release();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await answer).toEqual({ kind: "refuse" });
});
