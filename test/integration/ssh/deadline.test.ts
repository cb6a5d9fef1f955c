import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { SshError } from "../../../main/remote/ssh/ssh-error";
import { runWithDeadline } from "../../../main/remote/ssh/deadline";

describe("a deadline", () => {
  it("passes only late results to the discard callback", async () => {
    const discarded: string[] = [];
    const discard = (late: string): void => void discarded.push(late);
    expect(await runWithDeadline("n1", 60_000, () => Promise.resolve("in time"), discard)).toBe("in time");
    let arrive: (value: string) => void = () => undefined;
    const late = new Promise<string>((resolve) => (arrive = resolve));
    await expect(runWithDeadline("n1", 1, () => late, discard)).rejects.toThrow(SshError);
    expect(discarded).toEqual([]);
    arrive("too late");
    await pause(0);
    expect(discarded).toEqual(["too late"]);
  });
});
