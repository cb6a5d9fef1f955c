import type { AlertChannelKind } from "../../../../contract/model/alerts";
import { alertmanagerService } from "./alertmanager";
import { dingtalkService, feishuService, slackService, wecomService } from "./chat";
import { emailAlertService } from "./email";
import { pagerDutyAlertService } from "./pagerduty";
import type { AlertService } from "./service";
import { webhookAlertService } from "./webhook";

export const alertServices: Readonly<Record<AlertChannelKind, AlertService>> = {
  webhook: webhookAlertService,
  email: emailAlertService,
  slack: slackService,
  dingtalk: dingtalkService,
  wecom: wecomService,
  feishu: feishuService,
  pagerduty: pagerDutyAlertService,
  alertmanager: alertmanagerService,
};
