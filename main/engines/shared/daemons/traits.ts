import type { SharedTraits } from "../../api/traits";

export const daemonTraits: SharedTraits = {
  leads: ["role.active"],
  replica: ["role.standby"],
  plain: ["role.running"],
  service: ["figure.service"],
};
