import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  listAllowedAlgorithms,
  findTerrapinWeakness,
  readCryptoCapabilities,
} from "../../../main/remote/ssh/built-in/algorithms";
import { formatMessage } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/catalogue";
import { findFreePort } from "../../../tools/lab/free-port";
import { startSshd, getSshdPath, type SshdOptions } from "../../../tools/lab/sshd";
import { connectWithLogin, buildLoopbackLogin, getConnectError } from "./fake-user";

interface Profile {
  readonly title: string;
  readonly config: readonly string[];
  /**
   * The kind of algorithm that cannot be negotiated, and what only the server offers. Omitted if the connection
   * succeeds.
   */
  readonly refused?: { readonly what: string; readonly theirs: string };
  readonly hostKeyTypes?: SshdOptions["hostKeyTypes"];
}

const kex = "ssh/offer.exchange";
const profiles: readonly Profile[] = [
  { title: "a server with only AES-GCM", config: ["Ciphers aes256-gcm@openssh.com"] },
  { title: "a server with only AES-CTR", config: ["Ciphers aes128-ctr"] },
  { title: "a server with only ChaCha20, with strict key exchange", config: ["Ciphers chacha20-poly1305@openssh.com"] },
  {
    title: "a server with only encrypt-then-MAC",
    config: ["Ciphers aes192-ctr", "MACs hmac-sha2-512-etm@openssh.com"],
  },
  { title: "a server with only Diffie-Hellman group 14", config: ["KexAlgorithms diffie-hellman-group14-sha256"] },
  { title: "a server with only P-521", config: ["KexAlgorithms ecdh-sha2-nistp521"] },
  {
    title: "a server with an RSA host key and SHA-2",
    config: ["HostKeyAlgorithms rsa-sha2-256"],
    hostKeyTypes: ["rsa"],
  },
  {
    title: "refuses a server with only CBC",
    config: ["Ciphers aes256-cbc"],
    refused: { what: "ssh/offer.cipher", theirs: "aes256-cbc" },
  },
  {
    title: "refuses a server with only SHA-1 key exchange",
    config: ["KexAlgorithms diffie-hellman-group14-sha1"],
    refused: { what: kex, theirs: "diffie-hellman-group14-sha1" },
  },
  {
    title: "refuses a server with only large Diffie-Hellman groups",
    config: ["KexAlgorithms diffie-hellman-group16-sha512,diffie-hellman-group18-sha512"],
    refused: { what: kex, theirs: "diffie-hellman-group16-sha512,diffie-hellman-group18-sha512" },
  },
  {
    title: "suggests the system's ssh for a server with only post-quantum key exchange",
    config: ["KexAlgorithms sntrup761x25519-sha512@openssh.com"],
    refused: { what: kex, theirs: "sntrup761x25519-sha512@openssh.com" },
  },
  {
    title: "refuses a server with only HMAC-SHA1",
    config: ["Ciphers aes128-ctr", "MACs hmac-sha1"],
    refused: { what: "ssh/offer.mac", theirs: "hmac-sha1" },
  },
  {
    title: "refuses a host key signed only with SHA-1",
    config: ["HostKeyAlgorithms ssh-rsa"],
    hostKeyTypes: ["rsa"],
    refused: { what: "ssh/offer.host-key", theirs: "ssh-rsa" },
  },
];

describe.skipIf(getSshdPath() === null && process.env.CI !== "true")(
  "algorithm negotiation with real servers that support few algorithms",
  () => {
    let directory: string;
    beforeAll(() => {
      directory = mkdtempSync(join(tmpdir(), "evenkeel-algorithms-"));
      execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(directory, "id")]);
    });
    afterAll(() => rmSync(directory, { recursive: true, force: true }));

    for (const [index, { title, config, refused, hostKeyTypes }] of profiles.entries())
      it(title, async () => {
        const sshd = await startSshd({
          directory: join(directory, String(index)),
          address: "127.0.0.1",
          port: await findFreePort(["127.0.0.1"]),
          authorizedKeys: [readFileSync(join(directory, "id.pub"), "utf8").trim()],
          config,
          ...(hostKeyTypes && { hostKeyTypes }),
        });
        const login = buildLoopbackLogin(sshd.port, {
          identityFiles: [join(directory, "id")],
          userKnownHostsFiles: [join(directory, "known_hosts")],
        });
        try {
          if (refused === undefined) return (await connectWithLogin(login)).close();
          const { kind, facts } = await getConnectError(login);
          const theirs = String(facts.theirs).replace(/,?kex-strict-s-v00@openssh\.com/, "");
          expect([kind, facts.what, theirs]).toEqual(["no-common-algorithm", refused.what, refused.theirs]);
          expect(String(facts.ours).length).toBeGreaterThan(10);
        } finally {
          await sshd.stop();
        }
      });

    it("names the jump host with no common algorithm, and the host that another SSH client could reach", async () => {
      const sshd = await startSshd({
        directory: join(directory, "old-bastion"),
        address: "127.0.0.1",
        port: await findFreePort(["127.0.0.1"]),
        authorizedKeys: [],
        config: ["KexAlgorithms diffie-hellman-group1-sha1"],
      });
      const known = { userKnownHostsFiles: [join(directory, "known_hosts")] };
      try {
        const bastion = buildLoopbackLogin(sshd.port, { host: "bastion", ...known });
        const error = await getConnectError(buildLoopbackLogin(sshd.port, { jumps: [bastion], ...known }));
        expect([error.kind, error.node, error.facts.hop]).toEqual(["no-common-algorithm", "node", "bastion"]);
        const output = formatMessage(catalogues.en, "en", error.sentence);
        expect(output).toMatch(/^bastion and Evenkeel have no key exchange algorithm in common\. bastion offers: /);
        expect(output).toMatch(
          /in sshd_config on bastion, or use Change login next to node to select the system ssh client/,
        );
        const own = await getConnectError(bastion);
        expect([own.node, own.facts.hop]).toEqual(["bastion", "bastion"]);
      } finally {
        await sshd.stop();
      }
    });

    it("offers only algorithms that the runtime's crypto library supports", () => {
      const none = { ciphers: new Set<string>(), curves: new Set<string>(), x25519: false };
      expect(listAllowedAlgorithms(none)).toMatchObject({ kex: ["diffie-hellman-group14-sha256"], cipher: [] });
      const boring = { ...readCryptoCapabilities(), ciphers: new Set(["aes-128-gcm", "aes-128-ctr"]) };
      expect(listAllowedAlgorithms(boring).cipher).toEqual(["aes128-gcm@openssh.com", "aes128-ctr"]);
    });

    it("refuses algorithms vulnerable to prefix truncation: ChaCha20 and encrypt-then-MAC without strict key exchange", () => {
      const chacha = "chacha20-poly1305@openssh.com";
      const etm = "hmac-sha2-256-etm@openssh.com";
      expect(findTerrapinWeakness({ cipher: chacha, mac: "", isStrict: false })).toBe(chacha);
      expect(findTerrapinWeakness({ cipher: "aes128-ctr", mac: etm, isStrict: false })).toBe(etm);
      expect(findTerrapinWeakness({ cipher: chacha, mac: "", isStrict: true })).toBeNull();
      expect(findTerrapinWeakness({ cipher: "aes128-gcm@openssh.com", mac: "", isStrict: false })).toBeNull();
      expect(findTerrapinWeakness({ cipher: "aes128-ctr", mac: "hmac-sha2-256", isStrict: false })).toBeNull();
    });
  },
);
