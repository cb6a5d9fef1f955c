import { createStartFileChecks } from "../../../shared/hadoop/start-files/checks";
import { listCommonFileFaults } from "../../../shared/hadoop/start-files/faults";
import type { HdfsDaemon, HdfsSnapshot } from "../../snapshot";
import { getHdfsFileSpec } from "./file-spec";

export const hdfsFileChecks = createStartFileChecks<HdfsDaemon, HdfsSnapshot>(
  "hdfs",
  getHdfsFileSpec,
  ({ member, startFiles }) => listCommonFileFaults(member, startFiles),
);
