// Following every remedy literally must never destroy the last copy of the data.
import { expect, it } from "vitest";
import { catalogues } from "../../../main/catalogue";
import { engines } from "../../../tools/setup/all-engines";
import { zookeeper } from "../../../main/engines/zookeeper";
import { editCase, readAdvice } from "../../support/field-cases";

/** Matches advice that discards the data of a server. */
const discardsData =
  /\b(?:reinitiali[sz]e|rebuild|resync|reformat|replace|empty|clear|wipe) (?:it\b|(?:the|this) (?:member|node|server|standby|replica|JournalNode|NameNode|state store|data))|start it (?:empty|with no data)|data aside|remove the corrupt/i;
/** Matches the condition or the precaution that keeps another copy. */
const keepsCopy =
  /\bonly (?:if|then|after)\b|\bdo not\b|\bback (?:it )?up\b|\bsnapshot\b|\bonly copy\b|data is lost|agrees with the leader/i;

it("gives no advice to discard a server's data without saying what must hold first", () => {
  const discarding = Object.entries(catalogues.en)
    .filter(([code]) => code.endsWith(".remedy") && engines.some(({ id }) => code.startsWith(`${id}/`)))
    // Each variant of a remedy is shown by itself.
    .flatMap(([code, text]) => text.split(/\} \w+ \{/).map((variant) => ({ code, variant })))
    .filter(({ variant }) => discardsData.test(variant));
  expect(discarding.length).toBeGreaterThan(20);
  expect(discarding.filter(({ variant }) => !keepsCopy.test(variant))).toEqual([]);
});

it.each([
  ["runs standalone", /(Mode: |zk_server_state\t)\w+/, "$1standalone", /start it with no data/],
  ["reports a digest mismatch", /(zk_digest_mismatches_count\t)\d+/, "$13", /Resync this server/],
])(
  "advises discarding the data of one ZooKeeper follower that %s, but never that of all",
  (_, pattern, replacement, advice) => {
    const adviseFor = (who: RegExp) =>
      readAdvice(
        editCase(zookeeper, "healthy", (raw, _probe, member) =>
          who.test(member) ? raw.replace(pattern, replacement) : raw,
        ).assess(),
      );
    expect(adviseFor(/z1/)).toMatch(advice);
    expect(adviseFor(/./)).not.toMatch(advice);
  },
);
