import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { createSqlSessionCache } from "../../../../main/remote/probe/wire/sql-sessions";

describe("a call that waits for another call's login", () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  /** Starts a login with a deadline of 15 seconds, and a poll's call behind it. */
  function joinLogin(open) {
    const typed = Promise.withResolvers();
    const sessions = createSqlSessionCache(() => undefined, { take: () => typed.promise });
    const call = (deadlineMs) =>
      sessions
        .run({ key: "db" }, { service: "PostgreSQL", node: "db-1", deadlineMs, open }, () =>
          Promise.resolve([{ n: "1" }]),
        )
        .catch((error: unknown) => error.kind);
    const outcomes = {};
    void call(15_000).then((outcome) => (outcomes.patient = outcome));
    void call(4_000).then((outcome) => (outcomes.poll = outcome));
    return { outcomes, typePassword: typed.resolve };
  }

  it("keeps its own deadline if the server does not answer", async () => {
    const { outcomes } = joinLogin(() => new Promise(() => undefined));
    await vi.advanceTimersByTimeAsync(4_000);
    expect(outcomes).toEqual({ poll: "silent" });
  });

  it("does not blame the server while the user types the password", async () => {
    const { outcomes, typePassword } = joinLogin((passwords) => passwords.take("db-1", {}));
    await vi.advanceTimersByTimeAsync(30_000);
    typePassword({});
    await vi.advanceTimersByTimeAsync(0);
    expect(outcomes).toEqual({ patient: '[{"n":"1"}]', poll: '[{"n":"1"}]' });
  });
});
