import { useEffect, useState } from "react";
import { isLasting } from "../../contract/logic/operation";
import type { Operation } from "../../contract/model/operation";
import { request } from "../api";

const readIntervalMs = 2_000;

/** Follows the operations that last. */
export function useLastingOperations(): readonly Operation[] {
  const [operations, setOperations] = useState<readonly Operation[]>([]);
  useEffect(() => {
    const read = async (): Promise<void> => {
      const reply = await request("operation:list", {});
      const next = reply.ok ? reply.value.filter((one) => isLasting(one, Date.now())) : [];
      setOperations((last) => (JSON.stringify(last) === JSON.stringify(next) ? last : next));
    };
    void read();
    const timer = setInterval(() => void read(), readIntervalMs);
    return () => clearInterval(timer);
  }, []);
  return operations;
}
