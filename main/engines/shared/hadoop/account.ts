import type { HttpLogin } from "../../../remote/probe/probe";

export interface HadoopAccountSettings {
  readonly account: string;
  readonly jsvcUser?: string;
}

/** Returns the account that owns a daemon's files and Kerberos tickets. Under jsvc, root only starts the daemon. */
export function getDaemonAccount({ account, jsvcUser = "" }: HadoopAccountSettings): string {
  return jsvcUser === "" ? account : jsvcUser;
}

/** Returns the part of an HTTP login that lets Evenkeel answer a web server's request for SPNEGO. */
export function buildSpnegoOption(
  settings: HadoopAccountSettings & { readonly kerberos: boolean; readonly keytab: string },
): Pick<HttpLogin, "spnego"> {
  return settings.kerberos ? { spnego: { account: getDaemonAccount(settings), keytab: settings.keytab } } : {};
}
