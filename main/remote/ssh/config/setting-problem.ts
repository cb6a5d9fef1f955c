import type { MessageParam } from "../../../../contract/i18n/message";
import { escapeInvisibleChars } from "../../../../contract/logic/escape-invisible";
import type { ConfigLine } from "./config-line";
import { parseProxyJump, parseSshPort } from "./jump-hops";

/** The reason that ssh would reject a line. `problem` is a message code and `facts` holds its parameters. */
export interface SshConfigProblem {
  readonly problem: string;
  readonly facts: Readonly<Record<string, MessageParam>>;
}

/** Returns true if a keyword's arguments are valid, with no extra arguments. */
type ArgumentValidator = (words: readonly string[]) => boolean;

const singleArgument =
  (isValid: (word: string) => boolean): ArgumentValidator =>
  ([word = "", ...more]) =>
    more.length === 0 && isValid(word);
const oneOf = (choices: string): ArgumentValidator =>
  singleArgument((word) => choices.split(" ").includes(word.toLowerCase()));
const booleanValues = "yes no true false";
const isText = singleArgument((word) => word !== "");
const isInteger = singleArgument((word) => /^\+?\d+$/.test(word) && Number(word) < 2 ** 31);
const isTimeValue = singleArgument((word) => word === "none" || parseSshTimeToSeconds(word) !== null);
/** Accepts a list of non-empty arguments. `none` is valid only on its own. */
const isNameList: ArgumentValidator = (words) =>
  words.every((word) => word !== "") && (words.length === 1 || !words.some((word) => word.toLowerCase() === "none"));
/** Accepts anything. Used for values that only ssh can validate, such as algorithm names, which vary by version. */
const acceptAny: ArgumentValidator = () => true;

/**
 * Maps each ssh_config keyword to the validator for its arguments. Covers OpenSSH up to 10.5 and the keywords that
 * distributions add.
 */
const validators = new Map<string, ArgumentValidator>(
  (
    [
      [
        "forwardx11 forwardx11trusted gatewayports exitonforwardfailure passwordauthentication kbdinteractiveauthentication " +
          "challengeresponseauthentication skeyauthentication tisauthentication hostbasedauthentication gssapiauthentication " +
          "gssapidelegatecredentials batchmode checkhostip tcpkeepalive keepalive nohostauthenticationforlocalhost " +
          "clearallforwardings enablesshkeysign identitiesonly hashknownhosts permitlocalcommand visualhostkey proxyusefdpass " +
          "canonicalizefallbacklocal streamlocalbindunlink stdinnull forkafterauthentication enableescapecommandline",
        oneOf(booleanValues),
      ],
      ["verifyhostkeydns updatehostkeys", oneOf(`${booleanValues} ask`)],
      ["stricthostkeychecking", oneOf(`${booleanValues} ask off accept-new`)],
      ["compression", oneOf("yes no")],
      ["pubkeyauthentication dsaauthentication", oneOf(`${booleanValues} unbound host-bound`)],
      ["addressfamily", oneOf("inet inet6 any")],
      ["controlmaster", oneOf(`${booleanValues} auto ask autoask`)],
      ["tunnel", oneOf(`${booleanValues} ethernet point-to-point`)],
      ["requesttty", oneOf(`${booleanValues} force auto`)],
      ["sessiontype", oneOf("none subsystem default")],
      ["canonicalizehostname", oneOf(`${booleanValues} always`)],
      ["loglevel", oneOf("silent quiet fatal error info verbose debug debug1 debug2 debug3")],
      ["connecttimeout forwardx11timeout serveraliveinterval", isTimeValue],
      ["numberofpasswordprompts connectionattempts serveralivecountmax canonicalizemaxdots requiredrsasize", isInteger],
      ["port", singleArgument((word) => parseSshPort(word) !== null)],
      [
        "xauthlocation user hostname hostkeyalias preferredauthentications bindaddress bindinterface pkcs11provider " +
          "smartcarddevice securitykeyprovider kbdinteractivedevices controlpath ignoreunknown identityfile identityfile2 " +
          "certificatefile identityagent tag fingerprinthash ciphers macs kexalgorithms hostkeyalgorithms " +
          "casignaturealgorithms hostbasedacceptedalgorithms hostbasedkeytypes pubkeyacceptedalgorithms pubkeyacceptedkeytypes " +
          "syslogfacility controlpersist escapechar tunneldevice streamlocalbindmask forwardagent",
        isText,
      ],
      ["globalknownhostsfile userknownhostsfile canonicaldomains logverbose revokedhostkeys", isNameList],
      ["host include", (words) => words.every((word) => word !== "")],
      [
        "proxycommand proxyjump knownhostscommand localcommand remotecommand match localforward remoteforward dynamicforward " +
          "permitremoteopen rekeylimit ipqos addkeystoagent canonicalizepermittedcnames sendenv setenv channeltimeout " +
          "obscurekeystroketiming refuseconnection versionaddendum warnweakcrypto",
        acceptAny,
      ],
      // Keywords that are obsolete, ignored or added by a distribution. ssh accepts them, and Evenkeel does not use
      // them.
      [
        "protocol cipher fallbacktorsh globalknownhostsfile2 rhostsauthentication userknownhostsfile2 useroaming usersh " +
          "useprivilegedport afstokenpassing kerberosauthentication kerberostgtpassing rsaauthentication " +
          "rhostsrsaauthentication compressionlevel usekeychain gssapikeyexchange gssapitrustdns gssapiclientidentity " +
          "gssapiserveridentity gssapirenewalforcesrekey gssapikexalgorithms hpndisabled hpnbuffersize tcprcvbuf tcprcvbufpoll " +
          "noneenabled noneswitch nonemacenabled",
        acceptAny,
      ],
    ] satisfies readonly (readonly [string, ArgumentValidator])[]
  ).flatMap(([keywords, check]) => keywords.split(" ").map((keyword) => [keyword, check] as const)),
);

/** Returns the reason that ssh would reject a config line, or null if the line is valid. */
export function validateConfigLine({ keyword, rest, words }: ConfigLine): SshConfigProblem | null {
  const shown = escapeInvisibleChars(keyword.slice(0, 60));
  if (keyword.startsWith("\ufeff")) return { problem: "ssh/config.byte-order-mark", facts: {} };
  if (rest === "") return { problem: "ssh/config.value-missing", facts: { keyword: shown } };
  const check = validators.get(keyword);
  if (check === undefined) return { problem: "ssh/config.keyword-unknown", facts: { keyword: shown } };
  if (words === null) return { problem: "ssh/config.quote-open", facts: {} };
  if (keyword === "proxyjump" && parseProxyJump(rest) === null)
    return { problem: "ssh/config.jump-broken", facts: { jump: escapeInvisibleChars(rest.slice(0, 200)) } };
  return check(words)
    ? null
    : { problem: "ssh/config.value-wrong", facts: { keyword: shown, value: escapeInvisibleChars(rest.slice(0, 200)) } };
}

const secondsPerUnit: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600, d: 86_400, w: 604_800 };

/** Parses an ssh time value such as `90`, `1m30s` or `2h` into seconds. Returns null if it is invalid. */
export function parseSshTimeToSeconds(word: string): number | null {
  if (!/^(?:\d+[smhdw])*\d+[smhdw]?$/i.test(word)) return null;
  const seconds = [...word.matchAll(/(\d+)([a-z]?)/gi)].reduce(
    (sum, [, count, unit = ""]) => sum + Number(count) * (secondsPerUnit[unit.toLowerCase()] ?? 1),
    0,
  );
  return seconds < 2 ** 31 ? seconds : null;
}
