// A cluster's important jobs and groups of runs in the configuration file.
import type { Cluster } from "../../../contract/model/inventory";
import type { JobGroup } from "../../../contract/model/jobs";
import { requireJobs } from "../../monitor/jobs/start";
import type { Item, RequestBuilder } from "./item";
import type { ClusterConfig } from "./schema";

export function listImportantJobItems(given: ClusterConfig, cluster: Cluster): Item[] {
  const marks = (given["important-jobs"] ?? []).map((job, index) => {
    const mark =
      (isImportant: boolean): RequestBuilder =>
      ({ getClusterId }) => ["jobs:mark", { clusterId: getClusterId(cluster.name), job, isImportant }];
    const value = { name: job.name, deadline: job.deadline ?? "" };
    return { ...locate(cluster, "important-jobs", job, index), value, set: mark(true), remove: mark(false) };
  });
  const groups = (given["job-groups"] ?? []).map((job, index) => {
    const group =
      (isGrouped: boolean): RequestBuilder =>
      ({ getClusterId }) => ["jobs:group", { clusterId: getClusterId(cluster.name), job, isGrouped }];
    return {
      ...locate(cluster, "job-groups", job, index),
      value: { name: job.name },
      set: group(true),
      remove: group(false),
    };
  });
  return [...marks, ...groups];
}

function locate(cluster: Cluster, key: string, job: JobGroup, index: number): Pick<Item, "name" | "path" | "check"> {
  const path = ["clusters", cluster.name, key];
  return {
    name: [...path, job.owner === undefined ? job.name : `${job.owner}/${job.name}`].join("."),
    path: [...path, index],
    check: () => requireJobs(cluster),
  };
}
