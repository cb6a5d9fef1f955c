import { expect, it } from "vitest";
import { failsEveryLogin } from "../../../../../main/engines/postgresql/server/discovery/login-failure";
import { ServiceProtocolError } from "../../../../../main/remote/probe/wire-error";

it.each([
  ["statement-failed", { code: "53200" }, true],
  ["starting-up", {}, true],
  ["statement-failed", { code: "42883" }, false],
  ["login-refused", {}, false],
])("ends the search for a login after %s %o: %s", (kind, facts, isFinal) => {
  expect(failsEveryLogin(new ServiceProtocolError(kind, facts))).toBe(isFinal);
});
