// The values that command-line options accept. They are apart from their schemas, which `check` has no time to build.

/** The health levels that an alert channel can use as its alerting threshold, most severe first. */
export const alertLevels = ["critical", "degraded", "unknown", "watch"] as const;

export const reportFrequencies = ["daily", "weekly"] as const;

/** The environments that a cluster can belong to. Production clusters are highlighted to prevent mistakes. */
export const environments = ["production", "staging", "development"] as const;

export const reportFormats = ["html", "pdf", "md", "csv", "figures.csv", "json"] as const;

/** What editors and spreadsheets save on Windows, by the names of the WHATWG Encoding Standard. */
export const textEncodings = [
  "UTF-8",
  "UTF-16LE",
  "UTF-16BE",
  "GBK",
  "gb18030",
  "Big5",
  "Shift_JIS",
  "EUC-KR",
  "windows-1250",
  "windows-1251",
  "windows-1252",
] as const;
export type TextEncoding = (typeof textEncodings)[number];

export const sshClientFormats = [
  "putty",
  "mobaxterm",
  "xshell",
  "securecrt",
  "finalshell",
  "winscp",
  "mremoteng",
  "superputty",
  "tabby",
  "windterm",
  "electerm",
  "remmina",
] as const;

export const importFormats = [
  "ansible-ini",
  "ansible-yaml",
  "ansible-toml",
  "csv",
  "xlsx",
  "host-list",
  "etc-hosts",
  "clush-groups",
  "ssh-config",
  ...sshClientFormats,
] as const;

export const readinessQuestions = [
  "host-loss",
  "recovery",
  "clients",
  "backup",
  "reboot",
  "old-leader",
  "copies",
  "settings",
  "rehearsal",
] as const;

/** What several hosts can share, and lose together. A machine is a hypervisor or a container host. */
export const hostLabelKinds = ["machine", "rack", "zone"] as const;
