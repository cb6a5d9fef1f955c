import type { ChannelKind } from "../../../contract/model/alerts";
import { alertmanagerService } from "./alertmanager";
import { dingtalkService, feishuService, slackService, wecomService } from "./chat";
import { email } from "./email";
import { pagerduty } from "./pagerduty";
import type { AlertService } from "./service";
import { webhook } from "./webhook";

export const alertServices: Readonly<Record<ChannelKind, AlertService>> = {
  webhook,
  email,
  slack: slackService,
  dingtalk: dingtalkService,
  wecom: wecomService,
  feishu: feishuService,
  pagerduty,
  alertmanager: alertmanagerService,
};
