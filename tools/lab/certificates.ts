import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";

export interface CertificateFiles {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

/**
 * Creates a certificate authority in `directory`. Returns a function that issues loopback certificates, usable by both
 * servers and clients.
 */
export function createCertificateAuthority(
  directory: string,
): (name: string, days?: number, subject?: string) => CertificateFiles {
  mkdirSync(directory, { recursive: true });
  const at = (file: string): string => join(directory, file);
  const openssl = (...args: readonly string[]): void => void execFileSync("openssl", args, { stdio: "ignore" });
  const newKey = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"];
  openssl("req", "-x509", ...newKey, "-days", "400", "-subj", "/CN=ca", "-keyout", at("ca.key"), "-out", at("ca.crt"));
  return (name, days = 400, subject = `/CN=${name}`) => {
    const names = "subjectAltName=DNS:localhost,IP:127.0.0.1";
    const signed = ["-CA", at("ca.crt"), "-CAkey", at("ca.key"), "-CAcreateserial", "-copy_extensions", "copy"];
    openssl("req", ...newKey, "-subj", subject, "-addext", names, "-keyout", at(`${name}.key`), "-out", at("csr"));
    openssl("x509", "-req", "-in", at("csr"), ...signed, "-days", String(days), "-out", at(`${name}.crt`));
    return { ca: at("ca.crt"), cert: at(`${name}.crt`), key: at(`${name}.key`) };
  };
}
