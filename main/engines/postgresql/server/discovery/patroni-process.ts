import type { HostProcess } from "../../../api/discovery";

/**
 * Matches `python3 /usr/bin/patroni /etc/patroni/config.yml` and `python3 -m patroni …`. Does not match patronictl,
 * patroni_aws, or a PostgreSQL process with "patroni" in its data directory path.
 */
export function isPatroni({ name, argv }: HostProcess): boolean {
  const [, first = "", second = ""] = argv;
  return (
    name === "patroni" ||
    (name.startsWith("python") && (/\/patroni(\.py)?$/.test(first) || (first === "-m" && second === "patroni")))
  );
}
