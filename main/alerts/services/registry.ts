import type { ChannelKind } from "../../../contract/model/alerts";
import { alertmanager } from "./alertmanager";
import { dingtalk, feishu, slack, wecom } from "./chat";
import { email } from "./email";
import { pagerduty } from "./pagerduty";
import type { Service } from "./service";
import { webhook } from "./webhook";

export const services: Readonly<Record<ChannelKind, Service>> = {
  webhook,
  email,
  slack,
  dingtalk,
  wecom,
  feishu,
  pagerduty,
  alertmanager,
};
