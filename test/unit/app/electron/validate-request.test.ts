import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { requestNames } from "../../../../contract/ipc/channel-names";
import { parseOrigin, validateIpcRequest } from "../../../../main/app/electron/validate-request";
import { chooseLength } from "../../../../tools/setup/property-runs";

const origin = "app://evenkeel";
const window = { isWindow: true, url: "app://evenkeel/index.html" };

describe("a request to the core", () => {
  it("is accepted only from the main window at the app's own origin", () => {
    expect(validateIpcRequest(origin, window, "fleet:read", undefined)).toBeNull();
    const forged = [
      "",
      "about:blank",
      "null",
      "data:text/html,x",
      "file:///index.html",
      "app:evenkeel",
      "app:///evenkeel/index.html",
      "app://evil/index.html",
      "app://evenkeel.evil/index.html",
      "app://evenkeel:81/index.html",
      "other://evenkeel/index.html",
      "blob:app://evenkeel/1",
      "https://evenkeel/index.html",
    ];
    const taken = forged.filter(
      (url) => validateIpcRequest(origin, { isWindow: true, url }, "fleet:read", undefined) === null,
    );
    expect(taken).toEqual([]);
    expect(validateIpcRequest(origin, { ...window, isWindow: false }, "fleet:read", undefined)).not.toBeNull();
  });

  it("is rejected with a short message, regardless of its content or sender", async () => {
    const name = fc.oneof(fc.constantFrom(...requestNames, "__proto__", "constructor", "toString"), fc.anything());
    const inner = fc.dictionary(
      fc.constantFrom("clusterId", "planId", "login", "answer", "name", "change", "__proto__", "then"),
      fc.anything({ withBigInt: true, withDate: true, withMap: true, withSparseArray: true }),
    );
    const argument = fc.oneof(inner, fc.anything(), fc.string({ minLength: 1_000, maxLength: 5_000 }));
    const url = fc.oneof(fc.constant(window.url), fc.webUrl(), fc.string());
    await fc.assert(
      fc.property(fc.boolean(), url, name, argument, (isWindow, from, asked, given) => {
        const failure = validateIpcRequest(origin, { isWindow, url: from }, asked, given);
        const isOurs = isWindow && parseOrigin(from) === origin;
        if (failure === null) expect([isOurs, requestNames]).toEqual([true, expect.arrayContaining([asked])]);
        else expect(JSON.stringify(failure).length).toBeLessThan(5_000);
      }),
      { numRuns: chooseLength({ short: 200, long: 1_000 }) },
    );
  });
});
