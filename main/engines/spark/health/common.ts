import { declareDaemonFindings } from "../../shared/daemons/health";
import { serviceNames } from "../settings";
import type { SparkSnapshot, SparkMember } from "../snapshot";

export const { each, hung, keepsRestarting, notRead } = declareDaemonFindings<SparkSnapshot, SparkMember>(
  "spark",
  ({ members }) => members,
  ({ kind }) => serviceNames[kind],
);
