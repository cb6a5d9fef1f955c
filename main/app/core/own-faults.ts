import type { CorruptFile } from "../../../contract/model/corrupt-file";

/** Holds everything that weakens Evenkeel itself, for the window, the commands, the channels and the metrics. */
export interface OwnFaultList {
  list(): CorruptFile[];
  /** Announces the list if a fault has begun or ended. Without an argument, the ongoing faults stay as they are. */
  update(ongoing?: readonly CorruptFile[]): void;
}

export function createOwnFaultList(
  listDamagedFiles: () => readonly CorruptFile[],
  changed: (faults: CorruptFile[]) => void,
): OwnFaultList {
  let ongoing: readonly CorruptFile[] = [];
  let announcedIds = "";
  const list = (): CorruptFile[] => [...listDamagedFiles(), ...ongoing];
  return {
    list,
    update: (found = ongoing) => {
      ongoing = found;
      const faults = list();
      const ids = faults.map(({ damageId }) => damageId).join("\n");
      if (ids === announcedIds) return;
      announcedIds = ids;
      changed(faults);
    },
  };
}
