import { describe, expect, it } from "vitest";
import { retryWhileInUse, retryWhileInUseSync } from "../../../../main/base/files/file-in-use";

function failAtFirst(code: string, failures: number) {
  let attempts = 0;
  return () => {
    attempts += 1;
    if (attempts <= failures) throw Object.assign(new Error(code), { code });
    return attempts;
  };
}

describe.each([
  ["blocking", (operation, platform) => Promise.resolve().then(() => retryWhileInUseSync(operation, platform))],
  ["asynchronous", (operation, platform) => retryWhileInUse(() => Promise.resolve().then(operation), platform)],
])("the %s retry", (_name, retry) => {
  it("repeats an operation on Windows until the file is free, but not for ever", async () => {
    expect(await retry(failAtFirst("EPERM", 2), "win32")).toBe(3);
    await expect(retry(failAtFirst("EBUSY", Infinity), "win32")).rejects.toThrow("EBUSY");
  });

  it("does not repeat other errors, or on other systems", async () => {
    await expect(retry(failAtFirst("ENOSPC", 1), "win32")).rejects.toThrow("ENOSPC");
    await expect(retry(failAtFirst("EPERM", 1), "linux")).rejects.toThrow("EPERM");
  });
});
